package com.example.home

import io.processhub.HubEntity
import io.processhub.State

data class LockState(val pin: Int = 1234, val failures: Int = 0)

sealed interface Unlocking {
    data object Opened : Unlocking
    data class WrongPin(val failures: Int) : Unlocking
}

interface Lock {
    fun unlock(pin: Int): Unlocking
}

@HubEntity("lock")
class LockEntity(private val state: State<LockState>) : Lock {

    override fun unlock(pin: Int): Unlocking {
        val next = state.update(LockState()) { it.copy(failures = if (pin == it.pin) 0 else it.failures + 1) }
        return if (next.failures == 0) Unlocking.Opened else Unlocking.WrongPin(next.failures)
    }

}
