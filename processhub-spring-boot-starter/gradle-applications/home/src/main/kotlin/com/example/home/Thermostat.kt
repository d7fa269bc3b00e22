package com.example.home

import io.processhub.HubEntity
import io.processhub.State
import jakarta.validation.constraints.Max
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.withContext
import org.springframework.transaction.annotation.Transactional
import org.springframework.validation.annotation.Validated

data class Settings(val target: Int = 20, val alarmAbove: Int = 30)

interface Thermostat {
    suspend fun raise(@Max(5) degrees: Int): Int
    suspend fun follow(forecast: String)
}

@HubEntity("thermostat")
@Validated
class ThermostatEntity(private val state: State<Settings>) : Thermostat {

    @Transactional
    override suspend fun raise(degrees: Int): Int =
        state.update(Settings()) { it.copy(target = it.target + degrees) }.target

    override suspend fun follow(forecast: String) {
        val target = withContext(Dispatchers.IO) { download(forecast) }
        state.update(Settings()) { it.copy(target = target) }
    }

    private fun download(forecast: String) = forecast.length

}
