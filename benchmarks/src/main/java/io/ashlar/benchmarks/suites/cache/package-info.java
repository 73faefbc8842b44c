/**
 * Suite {@code cache}: {@code io.ashlar.cache} compared with Caffeine, Guava and a synchronized
 * LinkedHashMap.
 */
@NullMarked
package io.ashlar.benchmarks.suites.cache;

import org.jspecify.annotations.NullMarked;
