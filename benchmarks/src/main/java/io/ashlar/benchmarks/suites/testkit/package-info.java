/**
 * Suite {@code testkit}: the instruments of {@code io.ashlar.testkit} with absolute goals, because
 * slow tests are not run. There are no peers.
 */
@NullMarked
package io.ashlar.benchmarks.suites.testkit;

import org.jspecify.annotations.NullMarked;
