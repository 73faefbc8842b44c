/**
 * Benchmarks of every Ashlar module against its best peers: one run, interleaved rounds, confidence
 * intervals and a report.
 */
@NullMarked
package io.ashlar.benchmarks;

import org.jspecify.annotations.NullMarked;
