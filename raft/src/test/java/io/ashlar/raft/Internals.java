package io.ashlar.raft;

import io.ashlar.raft.engine.EngineObserver;
import io.ashlar.raft.engine.Tuning;

/** Gives the generated tests access to package-private code. */
public final class Internals {
  private Internals() {}

  public static void instrument(RaftNodeBuilder builder, Tuning tuning, EngineObserver observer) {
    builder.instrument(tuning, observer);
  }
}
