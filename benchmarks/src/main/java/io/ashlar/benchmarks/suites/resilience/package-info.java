/**
 * Suite {@code resilience}: {@code io.ashlar.resilience} compared with Resilience4j, Failsafe,
 * Bucket4j, Guava and Netflix's concurrency-limits.
 */
@NullMarked
package io.ashlar.benchmarks.suites.resilience;

import org.jspecify.annotations.NullMarked;
