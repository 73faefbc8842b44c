package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Subscription;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One member of the consumer group: a thread that polls the bus and feeds the {@link Intake}. */
final class Member implements Loop.Step {
  private static final Duration MAX_WAIT = Duration.ofMillis(200);

  /** An offset only shortens the replay after a crash, and each commit is a write to the broker. */
  private static final Duration COMMIT_INTERVAL = Duration.ofMillis(200);

  private final Group group;
  private final Bus bus;
  private final String idHeader;
  private final Intake intake;
  private final Loop loop;

  /** Received, but not yet recorded in the database. Confined to the loop. */
  private final Deque<Incoming> pending = new ArrayDeque<>();

  // Confined to the loop.
  private boolean hasUncommitted;
  private Deadline nextCommit = Waits.passed();

  // Written by the loop.
  private volatile @Nullable Subscription subscription;
  private volatile @Nullable Instant oldestPending;

  Member(Group group, int index, Bus bus, String idHeader, Intake intake) {
    this.group = group;
    this.bus = bus;
    this.idHeader = idHeader;
    this.intake = intake;
    this.loop = new Loop("inbox " + group + " " + index, this);
  }

  Loop loop() {
    return loop;
  }

  @Override
  public long run() {
    if (pending.isEmpty()) {
      onBus(this::poll);
    }
    boolean isIdle = pending.isEmpty();
    if (!isIdle) {
      hasUncommitted = true;
      oldestPending =
          pending.stream().map(next -> next.producedAt).min(Comparator.naturalOrder()).orElse(null);
      intake.accept(pending);
    }
    if (pending.isEmpty()) {
      oldestPending = null;
      if (isIdle || nextCommit.hasPassed()) {
        onBus(this::commit);
      }
    }
    return 0;
  }

  /**
   * Follows the database's commit. After a crash before it, the messages are dropped as duplicates.
   */
  private void commit(Subscription source) {
    if (hasUncommitted && pending.isEmpty()) {
      hasUncommitted = false;
      nextCommit = Waits.after(COMMIT_INTERVAL);
      source.commit();
    }
  }

  private void poll(Subscription source) {
    pending.addAll(
        source.poll(MAX_WAIT).stream()
            .map(delivery -> Incoming.of(delivery, group.topic(), idHeader))
            .toList());
  }

  /** Uses the subscription, and replaces it after a failure, which returns to the last commit. */
  private void onBus(Consumer<Subscription> action) {
    Subscription current = subscription;
    if (current == null) {
      current = bus.subscribe(group.topic(), group.name());
      subscription = current;
    }
    try {
      action.accept(current);
    } catch (Throwable e) {
      unsubscribe();
      throw e;
    }
  }

  @Override
  public void finish() {
    try {
      Subscription current = subscription;
      if (current != null) {
        commit(current);
      }
    } catch (RuntimeException e) {
      // The next member gets these messages again, and drops them.
    } finally {
      unsubscribe();
    }
  }

  private void unsubscribe() {
    hasUncommitted = false;
    Subscription current = subscription;
    subscription = null;
    if (current != null) {
      current.close();
    }
  }

  Duration lag() {
    Instant oldest = oldestPending;
    Instant now = Instant.now();
    return oldest == null || oldest.isAfter(now) ? Duration.ZERO : Duration.between(oldest, now);
  }

  String describe() {
    return loop.failureLog() + "; " + Objects.toString(subscription, "not subscribed");
  }
}
