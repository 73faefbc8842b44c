/**
 * Leader election and replicated state machines using the Raft consensus algorithm.
 *
 * <p>A {@link io.ashlar.raft.RaftNode} is one member of a cluster, usually of three or five
 * processes. The members elect a leader, which {@link io.ashlar.raft.Leadership} reports, and
 * replicate the commands of a {@link io.ashlar.raft.StateMachine}. A cluster works while more than
 * half of its members can reach each other.
 *
 * <p>The algorithm itself is in the internal package {@code core}, without I/O, threads or clocks.
 * The internal package {@code engine} connects it to a disk, a network and a clock.
 */
@NullMarked
package io.ashlar.raft;

import org.jspecify.annotations.NullMarked;
