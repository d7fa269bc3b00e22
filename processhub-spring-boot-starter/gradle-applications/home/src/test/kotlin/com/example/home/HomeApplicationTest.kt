package com.example.home

import java.net.URI
import java.net.http.HttpClient
import java.net.http.HttpRequest
import java.net.http.HttpResponse
import java.time.Duration

import io.processhub.ProcessHubOperations
import io.processhub.test.ChildTestKit
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Test
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment
import org.springframework.boot.test.context.TestConfiguration
import org.springframework.boot.test.web.server.LocalServerPort
import org.springframework.context.annotation.Bean
import org.springframework.http.HttpHeaders
import org.springframework.security.core.userdetails.User
import org.springframework.security.core.userdetails.UserDetailsService

/** Runs the examples of the Kotlin guide. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
class HomeApplicationTest(@Autowired private val hub: ProcessHubOperations, @LocalServerPort private val port: Int) {

    @Test
    fun wrongPinsAreCounted() {
        val lock = hub.entity(Lock::class.java, "front")
        assertThat(listOf(1, 2, 1234).map(lock::unlock))
            .containsExactly(Unlocking.WrongPin(1), Unlocking.WrongPin(2), Unlocking.Opened)
    }

    @Test
    fun suspendFunctionsAreCalledAndReceiveMessages(): Unit = runBlocking {
        val thermostat = hub.entity(Thermostat::class.java, "kitchen")
        assertThat(post("kitchen/raise?degrees=2").body()).isEqualTo("22")
        thermostat.follow("sunny")
        assertThat(post("kitchen/warm-up").statusCode()).isEqualTo(200)
        await().atMost(Duration.ofMinutes(1)).until { runBlocking { thermostat.raise(0) } == 7 }
    }

    @Test
    fun invalidArgumentIsABadRequest() {
        val response = post("hall/raise?degrees=6")
        assertThat(response.statusCode()).isEqualTo(400)
        assertThat(response.body()).contains("raise.degrees")
        assertThat(post("hall/raise?degrees=0").body()).isEqualTo("20")
    }

    @Test
    fun usersDoNotShareKeysAfterASuspension() {
        assertThat(listOf("ada", "bob", "ada").map { post("bath/raise-once?key=1", it).body() }).containsExactly("21", "22", "21")
    }

    @Test
    fun kitCallsSuspendFunctions(): Unit = runBlocking {
        ChildTestKit.entity(ThermostatEntity::class.java, "kitchen").start().use { kit ->
            assertThat(kit.client(Thermostat::class.java).raise(2)).isEqualTo(22)
        }
    }

    private fun post(path: String, user: String = "ada") = HttpClient.newHttpClient().use {
        val request = HttpRequest.newBuilder(URI("http://localhost:$port/rooms/$path"))
            .header("Authorization", "Basic " + HttpHeaders.encodeBasicAuth(user, "secret", null))
            .POST(HttpRequest.BodyPublishers.noBody())
        it.send(request.build(), HttpResponse.BodyHandlers.ofString())
    }

    @TestConfiguration
    class Users {

        @Bean
        fun accounts() = UserDetailsService { User(it, "{noop}secret", listOf()) }

    }

}
