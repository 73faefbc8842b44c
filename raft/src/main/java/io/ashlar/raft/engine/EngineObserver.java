package io.ashlar.raft.engine;

import io.ashlar.raft.core.LogRead;
import io.ashlar.raft.core.Output;
import io.ashlar.raft.core.Persist;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Message;
import io.ashlar.raft.storage.MemberStorage;
import org.jspecify.annotations.Nullable;

/**
 * Watches a member, for the audit of a simulation. It changes nothing. Methods are called in the
 * event loop unless they say otherwise.
 */
public interface EngineObserver {
  /** Ignores everything. */
  EngineObserver NONE = new EngineObserver() {};

  /** The log was opened. Called by the thread that builds the node. */
  default void opened(MemberStorage storage) {}

  /** The core starts with the recovered state. */
  default void joined(int id, StoredState stored) {}

  /**
   * The member continues under a new id, because its directory was rolled back, or because the
   * group lists its name without its id.
   */
  default void reincarnated(int id) {}

  /** The algorithm has produced an output, which is carried out next. */
  default void drained(RaftCore core, Output output) {}

  /** The oldest outstanding {@link Persist} is durable. */
  default void persisted() {}

  /** A read of entries has ended. */
  default void read(LogRead read, boolean isSuccessful) {}

  /** A message of the algorithm is sent. */
  default void sent(Message message, int bytes) {}

  /**
   * An entry was applied. Called in the state machine thread.
   *
   * @param result null if this member does not know it, because it has skipped the command
   */
  default void applied(Entry entry, byte @Nullable [] result) {}

  /** A snapshot was restored. Called in the state machine thread. */
  default void restored(SnapshotMark snapshot) {}

  /** The member stops because of a failure. */
  default void failed(Throwable cause) {}
}
