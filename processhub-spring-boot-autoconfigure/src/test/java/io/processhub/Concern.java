package io.processhub;

import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Clock;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Predicate;
import java.util.regex.Pattern;

import javax.sql.DataSource;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.lang.ArchRule;
import io.processhub.internal.storage.jdbc.dialect.Dialect;
import io.processhub.internal.support.thread.Scheduler;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

/**
 * What only its owners may do. An owner is a class name, or a package with a final dot.
 */
enum Concern {

    SYSTEM_TIME(
            (target) -> is(target, "nanoTime|currentTimeMillis", System.class)
                    || is(target, "system.*|tick.+", Clock.class, InstantSource.class)
                    || target.getFullName()
                        .matches("java\\.time\\.\\w+\\.now\\((java.time.ZoneId)?\\)|java.util.Date.<init>\\(\\)"),
            "Time"),

    SCHEDULER(
            (target) -> is(target, "<init>", Scheduler.class, ScheduledExecutorService.class, Timer.class)
                    || is(target, "new.*Scheduled.*", Executors.class),
            "Scheduler", "MemberContext",
            // The timeouts of calls must not wait for the member's other jobs.
            "PeriodicWork",
            // Its checks are too many for a member's scheduler, and outlast the member.
            "DeferredInterrupt",
            // These serve Hazelcast's member, and can block on Hazelcast or the database.
            "ClusterRecovery", "ClusterWatch", "TableHeartbeat",
            // The application's listeners can block, and busy children must not delay it.
            "ClusterReadiness", "HubReadiness"),

    /** It has no owner, because it does not follow {@code Time}. */
    DELAYED_EXECUTOR((target) -> is(target, "delayedExecutor", CompletableFuture.class)),

    THREAD_LOCAL((target) -> is(target, "<init>|withInitial|newInstance", ThreadLocal.class, ScopedValue.class),
            "ThreadContext",
            // The API reads this one, and must not depend on the package runtime.
            "CurrentChild",
            // These stay on the application's threads, which must not retain a context.
            "OpenReads", "AsyncResult", "MessageSender", "CallerNames",
            // Reactor sets this mark around every operator of a transaction.
            "ReactiveTransactions",
            // Kotlin sets this mark on each thread that resumes a call's coroutine.
            "Coroutines",
            // These pass one extra argument through a method of Spring.
            "SpringChildTypes", "ChildListenerMethod"),

    CONNECTION((target) -> is(target, "getConnection|connect", DataSource.class, DriverManager.class, Driver.class),
            "jdbc.session.",
            // It needs two connections of the application's pool at once, during startup.
            "PoolerCheck"),

    DIALECT((target) -> is(target, "product|vendor", Dialect.class) || is(target, "getErrorCode", SQLException.class)
            || target.getOwner().getSimpleName().matches("(H2|Postgres|MySql|MariaDb).*"), "jdbc.dialect.",
            // Its failure message names the folder of the vendor's scripts.
            "DatabaseSchema");

    private final Predicate<AccessTarget> use;

    private final String[] owners;

    Concern(Predicate<AccessTarget> use, String... owners) {
        this.use = use;
        this.owners = owners;
    }

    private static boolean is(AccessTarget target, String names, Class<?>... types) {
        return Pattern.matches(names, target.getName())
                && Arrays.stream(types).anyMatch(target.getOwner()::isAssignableTo);
    }

    ArchRule rule() {
        String owned = ".*\\.(" + String.join("|", this.owners).replace(".", "\\..*") + ")(\\$.*)?";
        return noClasses().that()
            .haveNameNotMatching(owned)
            .should()
            .accessTargetWhere(JavaAccess.Predicates.target(DescribedPredicate.describe(name(), this.use)))
            .as("only its owners use " + name());
    }

}
