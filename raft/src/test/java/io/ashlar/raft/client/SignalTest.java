package io.ashlar.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SignalTest {
  @Test
  void runsEachRemainingActionOnceEvenIfAnotherOneThrows() {
    Signal signal = new Signal();
    List<String> runs = new ArrayList<>();
    CompletableFuture<Boolean> never = new CompletableFuture<>();
    CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
    signal.onFire(
        () -> {
          throw new IllegalStateException("broken");
        },
        never);
    signal.onFire(() -> runs.add("removed"), cancelled);
    signal.onFire(() -> runs.add("early"), never);
    cancelled.cancel(false);
    assertThat(signal.hasFired()).isFalse();

    signal.fire();
    signal.fire();
    signal.onFire(() -> runs.add("late"), never);

    assertThat(runs).containsExactly("early", "late");
    assertThat(signal.hasFired()).isTrue();
  }
}
