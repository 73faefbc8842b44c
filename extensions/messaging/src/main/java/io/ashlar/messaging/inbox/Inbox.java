package io.ashlar.messaging.inbox;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.DeadLetter;
import io.ashlar.messaging.DeadLetterQueue;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.CloseActions;
import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * A transactional inbox: the database writes of a handler commit exactly once for each message, in
 * order for each key.
 *
 * <pre>{@code
 * Inbox inbox = Inbox.builder(dataSource, bus, "orders", "billing")
 *     .serializer(json)
 *     .build(Order.class, (connection, message) -> insertInvoice(connection, message.payload()));
 * }</pre>
 *
 * <p>A broker delivers at-least-once. The inbox calls the handler in a transaction that also stores
 * the partition's offset and the message's id. The offset tells the inbox where to continue, even
 * after the database was restored from a backup. The id reveals a message that its producer has
 * sent twice within the {@linkplain InboxBuilder#retention retention time}.
 *
 * <p>The handler itself can run more than once: after a failure, a crash or a restore. Only its
 * writes through the given connection are rolled back. Other effects need the {@linkplain
 * Message#idempotencyKey idempotency key}.
 *
 * <p>A message that fails is stored and retried with backoff, and finally becomes a {@link
 * DeadLetter}. Meanwhile its key is <em>parked</em>: later messages of that key are stored and wait
 * in order, and all other keys continue. If the log no longer contains the stored offset, the inbox
 * reports a {@link StoppedPartition}.
 *
 * <p>Thread-safe. All instances of a group must use the same database. The inbox's threads keep the
 * JVM alive until {@link #close}.
 */
public final class Inbox implements DeadLetterQueue, AutoCloseable {
  private static final int MAX_DESCRIBED_FAILURES = 5;
  private static final int RETRY_THREADS = 3;

  private final CloseActions closeActions = new CloseActions();
  private final ConsumerGroup group;
  private final InboxSettings settings;
  private final HandlerInvoker invoker;
  private final ParkedKeys parkedKeys;
  private final PositionTable positions;
  private final Loop purger;
  private final List<GroupMember> members = new ArrayList<>();
  private final List<Loop> retriers = new ArrayList<>();
  private volatile boolean isClosed;

  Inbox(ConsumerGroup group, InboxSettings settings) {
    this.group = group;
    this.settings = settings;
    invoker = new HandlerInvoker(group, settings, this::wakeRetriers);
    parkedKeys = new ParkedKeys(group);
    positions = new PositionTable(group);
    purger = new Loop("inbox " + group + " retention", () -> group.purge(settings.retention()));
    for (int i = 0; i < RETRY_THREADS; i++) {
      // The first thread polls at the configured interval. The others poll 100 times less often,
      // and normally run only when they are woken.
      Duration interval = settings.pollInterval().multipliedBy(i == 0 ? 1 : 100);
      var worker =
          new RetryWorker(parkedKeys, invoker, interval, this::wakeRetriers, this::isClosed);
      retriers.add(new Loop("inbox " + group + " retries " + i, worker));
    }
    for (int i = 0; i < settings.concurrency(); i++) {
      var processor = new MessageProcessor(group, invoker, this::isClosed);
      members.add(new GroupMember(group, i, settings, processor));
    }
  }

  /**
   * Returns a builder for an inbox.
   *
   * @param dataSource the database in which the handler writes; should be a pool
   * @param bus where the messages come from
   * @param topic up to 249 letters, digits, dots, underscores and hyphens
   * @param group the consumer group, named like a topic. Each group handles every message once, and
   *     its instances share the partitions
   * @return a builder
   */
  public static InboxBuilder builder(DataSource dataSource, Bus bus, String topic, String group) {
    return new InboxBuilder(dataSource, bus, topic, group);
  }

  void start() {
    loops().forEach(Loop::start);
  }

  private List<Loop> loops() {
    return Stream.of(
            members.stream().map(GroupMember::loop),
            retriers.stream(),
            Stream.of(purger, invoker.watchdog().loop()))
        .flatMap(loops -> loops)
        .toList();
  }

  @Override
  public List<DeadLetter> listDeadLetters(int limit) {
    return parkedKeys.listDeadLetters(Checks.range("limit", limit, 1, 10_000));
  }

  @Override
  public boolean retry(String id) {
    return wakeAllAndReturn(parkedKeys.retry(requireNonNull(id, "id")));
  }

  @Override
  public long retryAll() {
    return wakeAllAndReturn(parkedKeys.retryAll());
  }

  @Override
  public boolean discard(String id) {
    return wakeAllAndReturn(parkedKeys.discard(requireNonNull(id, "id")));
  }

  /** {@return the partitions that wait for an operator because messages may have been lost} */
  public List<StoppedPartition> stoppedPartitions() {
    return positions.listStopped();
  }

  /**
   * Pauses the whole group, including its retries, in all instances and across restarts. Handlers
   * that are already running finish.
   */
  public void pause() {
    group.setPaused(true);
  }

  /** {@return whether the group is paused; queries the database} */
  public boolean isPaused() {
    return group.isPaused();
  }

  /** Ends a {@link #pause}. Other instances continue within their poll interval. */
  public void resume() {
    group.setPaused(false);
    wakeAll();
  }

  /**
   * Continues a stopped partition with the oldest message that it retains, and drops the messages
   * that the group has already received. Lost messages that {@code Outbox.replay} sends again
   * arrive after the surviving ones, so they can be out of order.
   *
   * <p>This method first reads the whole partition, to check that the group can still recognize all
   * duplicates in it. Wait until a replay has been sent, so that the check includes it.
   *
   * @param partition as in {@link #stoppedPartitions}
   * @return false if that partition is not stopped
   * @throws IllegalStateException if the partition has messages that the group may have handled
   *     before its {@linkplain InboxBuilder#retention retention time}. It then stays stopped
   */
  public boolean resume(int partition) {
    for (StoppedPartition stopped : stoppedPartitions()) {
      if (stopped.partition() == partition) {
        new ResumeCheck(group, settings, stopped).run();
        return resumeAllowingDuplicates(partition);
      }
    }
    return false;
  }

  /**
   * Continues a stopped partition as {@link #resume(int)} does, but without its check. Messages
   * that the group has received before its retention time are handled again.
   *
   * @param partition as in {@link #stoppedPartitions}
   * @return false if that partition is not stopped
   */
  public boolean resumeAllowingDuplicates(int partition) {
    return wakeAllAndReturn(positions.resume(partition));
  }

  private <R> R wakeAllAndReturn(R result) {
    wakeAll();
    return result;
  }

  private void wakeAll() {
    wakeRetriers();
    members.forEach(GroupMember::refresh);
  }

  private void wakeRetriers() {

    retriers.forEach(Loop::wake);
  }

  /**
   * {@return the number of messages on the bus that the group has not received; queries the bus}
   */
  public long lag() {
    return settings.bus().lag(group.topic(), group.name());
  }

  /** {@return what the group has received but not handled; queries the database} */
  public InboxBacklog backlog() {
    return parkedKeys.backlog();
  }

  /** {@return the statistics of this instance} */
  public InboxStats stats() {
    return invoker.stats(
        members.stream().map(GroupMember::lag).max(Comparator.naturalOrder()).orElseThrow());
  }

  /** {@return the name in logs and meters: the group, a slash and the topic} */
  public String name() {
    return group.toString();
  }

  /**
   * Registers an action that runs at the end of {@link #close}, or immediately if this object is
   * already closed.
   *
   * @param action for example one that removes meters
   */
  public void onClose(Runnable action) {
    closeActions.add(action);
  }

  /** {@return whether {@link #close} was called} */
  public boolean isClosed() {
    return isClosed;
  }

  @Override
  public String describe() {
    StringJoiner lines = new StringJoiner("\n");
    lines.add(this + (isClosed ? " is closed" : "") + ": " + stats());
    lines.add(Failures.orUnknown("unread on " + settings.bus(), () -> lag() + " messages"));
    members.forEach(member -> lines.add(member.describe()));
    invoker.watchdog().describe().forEach(lines::add);
    lines.add(retriers.get(0).failureLog() + "; " + purger.failureLog());
    lines.add(Failures.orUnknown("stored", this::describeStored));
    return lines.toString();
  }

  private String describeStored() {
    StringJoiner lines = new StringJoiner("\n").add(backlog().toString());
    if (isPaused()) {
      lines.add("the group is paused");
    }
    parkedKeys.latestFailures(MAX_DESCRIBED_FAILURES).forEach(lines::add);
    stoppedPartitions()
        .forEach(stopped -> lines.add(stopped + ": see Outbox.replay and Inbox.resume"));
    return lines.toString();
  }

  /**
   * Stops receiving, waits for the running handlers, and leaves the group. Handlers that exceed the
   * {@linkplain InboxBuilder#shutdownTimeout shutdown timeout} are interrupted. Idempotent.
   */
  @Override
  public void close() {
    isClosed = true;
    Loop.stop(loops(), settings.shutdownTimeout(), invoker.watchdog()::abortAll);
    closeActions.run();
  }

  @Override
  public String toString() {
    return "Inbox[" + group + "]";
  }
}
