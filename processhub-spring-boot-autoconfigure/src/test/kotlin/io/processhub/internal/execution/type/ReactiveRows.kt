package io.processhub.internal.execution.type

import java.time.Duration
import java.util.concurrent.CopyOnWriteArrayList

import kotlinx.coroutines.reactor.awaitSingle
import org.springframework.transaction.TransactionDefinition
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager
import org.springframework.transaction.reactive.GenericReactiveTransaction
import org.springframework.transaction.reactive.TransactionSynchronizationManager
import reactor.core.publisher.Mono

/** A reactive store and its transaction manager. Like R2DBC, it commits at once outside a transaction. */
object ReactiveRows : AbstractReactiveTransactionManager() {

    val committed = CopyOnWriteArrayList<String>()

    /** Whether the store responds on another thread, as a server does. */
    @Volatile
    var asynchronous = false

    private class Pending(val rows: MutableList<String> = CopyOnWriteArrayList())

    suspend fun insert(row: String) {
        TransactionSynchronizationManager.forCurrentTransaction()
            .map { (it.getResource(this) as Pending).rows }
            .onErrorReturn(committed)
            .awaitSingle()
            .add(row)
    }

    private fun respond(action: () -> Unit): Mono<Void> =
        (if (asynchronous) Mono.delay(Duration.ofMillis(10)) else Mono.just(0L)).doOnNext { action() }.then()

    override fun doGetTransaction(manager: TransactionSynchronizationManager): Any = Pending()

    override fun doBegin(manager: TransactionSynchronizationManager, transaction: Any, definition: TransactionDefinition) =
        respond { manager.bindResource(this, transaction) }

    override fun doCommit(manager: TransactionSynchronizationManager, status: GenericReactiveTransaction) =
        respond { committed += (manager.unbindResource(this) as Pending).rows }

    override fun doRollback(manager: TransactionSynchronizationManager, status: GenericReactiveTransaction) =
        respond { manager.unbindResource(this) }

}
