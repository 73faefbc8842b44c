/**
 * Closed and open loops for calls within a fork. Servers in other processes get their load from
 * {@code harness.load}.
 */
@NullMarked
package io.ashlar.benchmarks.harness.loop;

import org.jspecify.annotations.NullMarked;
