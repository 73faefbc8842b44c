// Copy this file into a Kotlin project. Kotlin cannot infer the exception type of Guard.call, and
// has no use for it.
package io.ashlar.resilience.kotlin

import io.ashlar.resilience.Guard

/** Makes a call inside any guard or pipeline: `val left = breaker { stock.query(item) }`. */
operator fun <T> Guard.invoke(block: () -> T): T = call<T, RuntimeException> { block() }
