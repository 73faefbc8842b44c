/**
 * Whole clusters in one thread, to test your own state machine: {@link
 * io.ashlar.raft.simulation.RaftSimulation}.
 *
 * <p>The members are {@link io.ashlar.raft.RaftNode}s on simulated disks, over a simulated network
 * and in virtual time. A seed decides everything, so that a failure can be repeated. Needs {@code
 * io.ashlar.testkit}.
 */
@NullMarked
package io.ashlar.raft.simulation;

import org.jspecify.annotations.NullMarked;
