package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Subscription;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One member of the consumer group: a thread that polls the bus and feeds the {@link
 * MessageProcessor}.
 */
final class GroupMember implements Loop.Step {
  private static final Duration MAX_WAIT = Duration.ofMillis(200);

  /** Offsets are committed to the broker only to report the lag, so a few writes suffice. */
  private static final Duration COMMIT_INTERVAL = Duration.ofMillis(200);

  private final ConsumerGroup group;
  private final InboxSettings settings;
  private final MessageProcessor processor;
  private final Loop loop;

  /** Received, but not yet recorded in the database. Confined to the loop. */
  private final Deque<MessageProcessor.Pending> pending = new ArrayDeque<>();

  // Confined to the loop.
  private final MemberPositions positions;
  private Deadline nextCommit = Waits.passed();

  /** Whether the database reflects the last poll, so the next one may follow. */
  private boolean isReconciled = true;

  /** When to compare the positions with the database. Written by the loop and {@link #refresh}. */
  private volatile Deadline nextComparison = Waits.passed();

  // Written by the loop.
  private volatile @Nullable Subscription subscription;
  private volatile @Nullable Instant oldestPending;

  GroupMember(ConsumerGroup group, int index, InboxSettings settings, MessageProcessor processor) {
    this.group = group;
    this.settings = settings;
    this.processor = processor;
    this.positions = new MemberPositions(group);
    this.loop = new Loop("inbox " + group + " " + index, this);
  }

  Loop loop() {
    return loop;
  }

  @Override
  public long run() throws Exception {
    Subscription current = subscription;
    if (current == null) {
      current = settings.bus().subscribe(group.topic(), group.name(), positions);
      subscription = current;
    }
    if (isReconciled) {
      runOrUnsubscribe(current, this::poll);
      isReconciled = false;
    }
    boolean isIdle = pending.isEmpty();
    oldestPending =
        pending.stream()
            .map(next -> next.message().producedAt)
            .min(Comparator.naturalOrder())
            .orElse(null);
    processor.process(pending, positions);
    if (!pending.isEmpty()) {
      return 0; // The inbox is closing.
    }
    oldestPending = null;
    if (nextComparison.hasPassed() || positions.hasStale()) {
      nextComparison = Waits.after(settings.pollInterval());
      positions.compareWithDatabase();
    }
    positions.reconcile(current);
    isReconciled = true;
    if (isIdle || nextCommit.hasPassed()) {
      nextCommit = Waits.after(COMMIT_INTERVAL);
      runOrUnsubscribe(current, Subscription::commit);
    }
    return 0;
  }

  private void poll(Subscription source) {
    pending.addAll(
        source.poll(Collections.min(List.of(MAX_WAIT, settings.pollInterval()))).stream()
            .map(delivery ->
                new MessageProcessor.Pending(
                    ReceivedMessage.of(delivery, group.topic(), settings.idHeader()),
                    delivery.partition(),
                    delivery.next()))
            .toList());
  }

  /** Runs an action. If it fails, the next step subscribes again, at the stored positions. */
  private void runOrUnsubscribe(Subscription current, Consumer<Subscription> action) {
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

  /** Makes the member read its positions again without waiting for the poll interval. */
  void refresh() {
    nextComparison = Waits.passed();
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
