package io.ashlar.raft.engine;

import io.ashlar.raft.RaftNode;
import io.ashlar.raft.RaftNodeBuilder;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives the packages {@code map} and {@code simulation} access to package-private members of the
 * API, as the JDK's {@code SharedSecrets} does. This package is not exported.
 */
public abstract class Internals {
  /** Set while {@link RaftNode} is initialized, so before any node or builder exists. */
  private static volatile @Nullable Internals instance;

  /** Sets the only instance. */
  public static void install(Internals internals) {
    instance = internals;
  }

  /** Returns the only instance. */
  public static Internals get() {
    return Objects.requireNonNull(instance, "RaftNode is not initialized");
  }

  /** Returns the runtime of a node. */
  public abstract NodeRuntime runtimeOf(RaftNode node);

  /** A hook for simulations, which shrink the buffers of a member and audit it. */
  public abstract void instrument(RaftNodeBuilder builder, Tuning tuning, EngineObserver observer);
}
