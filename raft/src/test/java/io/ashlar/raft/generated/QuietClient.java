package io.ashlar.raft.generated;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.generated.Callers.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * An outside client that sends a query each second, and renews a lease on the schedule of the
 * replicated map. Its renewals are ordinary commands, which get no priority.
 */
final class QuietClient {
  private static final long TIME_TO_LIVE_MILLIS = 10_000;

  private final GeneratedGroup group;
  private final Callers callers;
  private final Caller caller;
  private final List<CompletableFuture<?>> calls = new ArrayList<>();
  private final Future<?> queries;
  private final Future<?> renewals;

  /** When the last acknowledged renewal was sent. */
  private long renewedAt;

  private long maxAgeMillis;
  private boolean isRenewing;

  QuietClient(SlowCommands load) {
    group = load.group;
    callers = load.troubles.callers;
    caller = callers.addOutside(SlowCommands.DEFAULT_TIMEOUT);
    renewedAt = group.now();
    load.troubles.succeeded(() -> callers.call(caller, 1, 0));
    queries = load.repeat(() -> calls.add(callers.query(caller)), MILLISECONDS.toNanos(1_000));
    renewals = load.repeat(this::renewIfDue, MILLISECONDS.toNanos(20));
  }

  private void renewIfDue() {
    long now = group.now();
    maxAgeMillis = Math.max(maxAgeMillis, now - renewedAt);
    if (!isRenewing && now - renewedAt >= TIME_TO_LIVE_MILLIS / 3) {
      isRenewing = true;
      calls.add(
          callers
              .call(caller, 1, 0)
              .thenRun(() -> {
                renewedAt = now;
                isRenewing = false;
              }));
    }
  }

  /** Stops this client, and checks that it has kept its lease and that no call has failed. */
  void requireUndisturbed() {
    queries.cancel(false);
    renewals.cancel(false);
    group.await("the end of all calls", 60, callers::areDone);
    assertThat(maxAgeMillis).as("the age of the lease").isLessThan(TIME_TO_LIVE_MILLIS);
    calls.forEach(CompletableFuture::join);
  }
}
