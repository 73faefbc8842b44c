package io.ashlar.raft;

import io.ashlar.raft.engine.EngineObserver;
import io.ashlar.raft.engine.Tuning;

/** Gives the generated tests access to package-private code. */
public final class Internals {
  private Internals() {}

  public static <R> R decodeResult(CommandTypes<?, R> types, byte[] bytes) {
    return types.decodeResult(bytes);
  }

  public static void instrument(RaftNodeBuilder builder, Tuning tuning, EngineObserver observer) {
    builder.instrument(tuning, observer);
  }
}
