package io.processhub.examples.kotlin

import io.processhub.HubEntity
import io.processhub.HubMessage
import io.processhub.ProcessHubOperations
import io.processhub.State
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.springframework.transaction.annotation.Transactional

data class Settings(val target: Int = 20, val alarmAbove: Int = 30)

interface Thermostat {
    suspend fun raise(degrees: Int): Int
    suspend fun follow(forecast: String)
}

@HubEntity("thermostat")
open class ThermostatEntity(private val state: State<Settings>) : Thermostat {

    @Transactional
    override suspend fun raise(degrees: Int): Int =
        state.update(Settings()) { it.copy(target = it.target + degrees) }.target

    override suspend fun follow(forecast: String) {
        val target = withContext(Dispatchers.IO) { download(forecast) }
        state.update(Settings()) { it.copy(target = target) }
    }

    private fun download(forecast: String) = forecast.length

}

suspend fun warmUp(hub: ProcessHubOperations): Int {
    val target = hub.entity(Thermostat::class.java, "kitchen").raise(2)
    return target
}

fun warmUpLater(hub: ProcessHubOperations) {
    hub.send(HubMessage.toEntity(Thermostat::class.java, "kitchen") { runBlocking { it.raise(2) } })
}
