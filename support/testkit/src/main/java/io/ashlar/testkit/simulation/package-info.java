/**
 * Simulates a distributed system on one thread, with virtual time, an unreliable network and
 * crashing nodes. Every run can be reproduced from its seed.
 *
 * <p>Start with {@link io.ashlar.testkit.simulation.SimulationCheck}: it runs a {@link
 * io.ashlar.testkit.simulation.Scenario} for a seed, and when that fails, reduces the faults of the
 * run to the few that matter. A scenario gets a {@link io.ashlar.testkit.simulation.Simulation},
 * adds {@link io.ashlar.testkit.simulation.SimulatedNode nodes} that run a {@link
 * io.ashlar.testkit.simulation.NodeProgram}, injects faults ({@link
 * io.ashlar.testkit.simulation.FaultInjector}), runs for a stretch of virtual time and checks its
 * invariants.
 *
 * <p>Nodes talk by messages or by connections ({@link
 * io.ashlar.testkit.simulation.SimulatedNetwork} says what may happen to either), have a {@link
 * io.ashlar.testkit.simulation.NodeClock} of their own, and a file system if the test gives them
 * one ({@link io.ashlar.testkit.simulation.NodeDisk}). The code under test receives time, threads
 * and randomness through the JDK's own types: {@code LongSupplier}, {@code InstantSource}, {@code
 * ScheduledExecutorService}, {@code RandomGenerator}.
 */
@NullMarked
package io.ashlar.testkit.simulation;

import org.jspecify.annotations.NullMarked;
