/**
 * Drives the algorithm of {@link io.ashlar.raft.core}: persists entries, sends messages, delivers
 * ticks and runs the state machine. Begin with {@link io.ashlar.raft.engine.RaftEngine}.
 */
@NullMarked
package io.ashlar.raft.engine;

import org.jspecify.annotations.NullMarked;
