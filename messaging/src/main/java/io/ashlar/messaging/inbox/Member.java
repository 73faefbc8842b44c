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

  /** The broker's offset only serves to report the lag, and each commit is a write. */
  private static final Duration COMMIT_INTERVAL = Duration.ofMillis(200);

  private final Group group;
  private final Bus bus;
  private final String idHeader;
  private final Duration pollInterval;
  private final Intake intake;
  private final Loop loop;

  /** Received, but not yet recorded in the database. Confined to the loop. */
  private final Deque<Intake.Pending> pending = new ArrayDeque<>();

  // Confined to the loop.
  private final MemberPositions positions;
  private Deadline nextComparison = Waits.passed();
  private Deadline nextCommit = Waits.passed();

  /** Whether the database reflects the last poll, so the next one may follow. */
  private boolean isReconciled = true;

  // Written by the loop.
  private volatile @Nullable Subscription subscription;
  private volatile @Nullable Instant oldestPending;

  Member(Group group, int index, Bus bus, String idHeader, Duration pollInterval, Intake intake) {
    this.group = group;
    this.bus = bus;
    this.idHeader = idHeader;
    this.pollInterval = pollInterval;
    this.intake = intake;
    this.positions = new MemberPositions(group);
    this.loop = new Loop("inbox " + group + " " + index, this);
  }

  Loop loop() {
    return loop;
  }

  @Override
  public long run() {
    Subscription current = subscription;
    if (current == null) {
      current = bus.subscribe(group.topic(), group.name(), positions);
      subscription = current;
    }
    if (isReconciled) {
      onBus(current, this::poll);
      isReconciled = false;
    }
    boolean isIdle = pending.isEmpty();
    oldestPending =
        pending.stream()
            .map(next -> next.message().producedAt)
            .min(Comparator.naturalOrder())
            .orElse(null);
    intake.accept(pending, positions);
    if (!pending.isEmpty()) {
      return 0; // The inbox is closing.
    }
    oldestPending = null;
    if (nextComparison.hasPassed()) {
      positions.compareWithDatabase();
      nextComparison = Waits.after(pollInterval);
    }
    positions.reconcile(current);
    isReconciled = true;
    if (isIdle || nextCommit.hasPassed()) {
      nextCommit = Waits.after(COMMIT_INTERVAL);
      onBus(current, Subscription::commit);
    }
    return 0;
  }

  private void poll(Subscription source) {
    pending.addAll(
        source.poll(MAX_WAIT).stream()
            .map(delivery ->
                new Intake.Pending(
                    Incoming.of(delivery, group.topic(), idHeader),
                    delivery.partition(),
                    delivery.next()))
            .toList());
  }

  /** Closes the subscription after a failure. Its successor begins at the stored positions. */
  private void onBus(Subscription current, Consumer<Subscription> action) {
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
      if (current != null && isReconciled) {
        current.commit();
      }
    } catch (RuntimeException e) {
      // The reported lag remains too high until the next member commits.
    } finally {
      unsubscribe();
    }
  }

  private void unsubscribe() {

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
