/** The goals of the suites: floors and targets from {@code goals.yaml}. */
@NullMarked
package io.ashlar.benchmarks.harness.goals;

import org.jspecify.annotations.NullMarked;
