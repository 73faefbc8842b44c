package io.ashlar.coordination.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.coordination.CoordinationOptions;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class FollowerTest {
  /** An interrupted thread does not park, so the follower would call its backend in a busy loop. */
  @Test
  void anInterruptThatAListenerLeavesBehindDoesNotReachTheNextAttempt()
      throws InterruptedException {
    Scope scope = new Scope(CoordinationOptions.ofDefaults(), "a test");
    BlockingQueue<Boolean> wasInterrupted = new LinkedBlockingQueue<>();
    Supplier<Feed<String>> feeds =
        () -> {
          wasInterrupted.add(Thread.currentThread().isInterrupted());
          return new ArrayDeque<>(List.of("the only state"))::poll;
        };

    Follower<String> follower =
        new Follower<>(
            scope, "following", feeds, (state, isAfterGap) -> Thread.currentThread().interrupt());

    try {
      assertThat(List.of(wasInterrupted.take(), wasInterrupted.take())).containsOnly(false);
    } finally {
      follower.close();
      scope.close();
    }
  }
}
