/**
 * {@code ./bench simulate overload}: shows whether clients recover after their service was
 * overloaded. It runs the guards of the module {@code resilience} in virtual time; see {@link
 * io.ashlar.benchmarks.simulators.overload.OverloadSimulation}.
 */
@NullMarked
package io.ashlar.benchmarks.simulators.overload;

import org.jspecify.annotations.NullMarked;
