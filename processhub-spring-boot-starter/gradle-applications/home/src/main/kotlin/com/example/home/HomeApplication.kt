package com.example.home

import io.processhub.CallOptions
import io.processhub.HubMessage
import io.processhub.ProcessHubOperations
import kotlinx.coroutines.delay
import kotlinx.coroutines.runBlocking
import org.springframework.boot.autoconfigure.SpringBootApplication
import org.springframework.boot.runApplication
import org.springframework.context.annotation.Bean
import org.springframework.security.config.annotation.web.builders.HttpSecurity
import org.springframework.security.web.SecurityFilterChain
import org.springframework.web.bind.annotation.PathVariable
import org.springframework.web.bind.annotation.PostMapping
import org.springframework.web.bind.annotation.RestController

@SpringBootApplication
class HomeApplication {

    @Bean
    fun security(http: HttpSecurity): SecurityFilterChain =
        http.csrf { it.disable() }.httpBasic {}.authorizeHttpRequests { it.anyRequest().authenticated() }.build()

}

fun main(args: Array<String>) {
    runApplication<HomeApplication>(*args)
}

@RestController
class Rooms(private val hub: ProcessHubOperations) {

    @PostMapping("/rooms/{room}/raise")
    suspend fun raise(@PathVariable room: String, degrees: Int): Int =
        hub.entity(Thermostat::class.java, room).raise(degrees)

    @PostMapping("/rooms/{room}/raise-once")
    suspend fun raiseOnce(@PathVariable room: String, key: String): Int {
        delay(1)
        return hub.entity(Thermostat::class.java, room, CallOptions.idempotent(key)).raise(1)
    }

    @PostMapping("/rooms/{room}/warm-up")
    fun warmUp(@PathVariable room: String) {
        hub.send(HubMessage.toEntity(Thermostat::class.java, room) { runBlocking { it.raise(2) } })
    }

}
