/**
 * Reproducible randomness for tests: a specified random generator, seeds for JUnit, key
 * distributions and operation sequences that shrink.
 *
 * <p>A randomized test is useful only if its seed reproduces the failure. Therefore, everything
 * here is a pure function of a 64-bit seed, on every JDK, permanently:
 *
 * <ul>
 *   <li>{@link io.ashlar.testkit.random.SeededRandom} fixes the bits <em>and</em> how a double, an
 *       integer below a bound or a Gaussian is derived from them.
 *   <li>{@link io.ashlar.testkit.random.Seeds} runs a JUnit test once per seed, names the seed in
 *       the test's display name and in its failure, and replays it by a system property.
 *   <li>{@link io.ashlar.testkit.random.KeyDistribution} samples keys as real workloads do:
 *       uniform, Zipf, scrambled Zipf, latest, hotspot, sequential.
 *   <li>{@link io.ashlar.testkit.random.OperationGenerator} generates sequences of operations and
 *       reduces a failing one; {@link io.ashlar.testkit.random.DeltaDebugging} implements this
 *       reduction, and also shortens fault schedules in the simulation.
 * </ul>
 */
@NullMarked
package io.ashlar.testkit.random;

import org.jspecify.annotations.NullMarked;
