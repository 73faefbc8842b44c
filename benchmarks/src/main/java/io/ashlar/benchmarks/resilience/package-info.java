/** Benchmarks of circuit breakers, retries, bulkheads and rate limiters. */
@NullMarked
package io.ashlar.benchmarks.resilience;

import org.jspecify.annotations.NullMarked;
