package io.ashlar.raft;

import io.ashlar.raft.engine.LeaderListeners;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The leadership of a {@link RaftNode}. */
final class NodeLeadership implements Leadership {
  private final LeaderListeners listeners;

  NodeLeadership(LeaderListeners listeners) {
    this.listeners = listeners;
  }

  @Override
  public OptionalLong token() {
    return listeners.token();
  }

  @Override
  public Optional<String> leader() {
    return listeners.leader();
  }

  @Override
  public Leadership onGained(LongConsumer listener) {
    listeners.onGained(Objects.requireNonNull(listener, "listener"));
    return this;
  }

  @Override
  public Leadership onLost(LongConsumer listener) {
    listeners.onLost(Objects.requireNonNull(listener, "listener"));
    return this;
  }

  @Override
  public Leadership onLeaderChange(Consumer<? super Optional<String>> listener) {
    listeners.onLeaderChange(Objects.requireNonNull(listener, "listener"));
    return this;
  }

  @Override
  public Leadership lead(LeaderTask task) {
    listeners.lead(Objects.requireNonNull(task, "task"));
    return this;
  }
}
