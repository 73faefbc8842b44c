/**
 * A small map and locks, replicated between the processes of an application.
 *
 * <p>Each process creates a {@link io.ashlar.raft.map.MapStateMachine}, gives it to its {@link
 * io.ashlar.raft.RaftNode}, and accesses it through a {@link io.ashlar.raft.map.ReplicatedMap}.
 * Operations are linearizable, and each one is executed at most once, even when the client retries
 * it.
 */
@NullMarked
package io.ashlar.raft.map;

import org.jspecify.annotations.NullMarked;
