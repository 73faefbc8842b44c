package io.ashlar.messaging.inbox;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Gap;
import io.ashlar.messaging.MessageTrace;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.CloseActions;
import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.messaging.engine.Traces;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * A transactional inbox: the database writes of a handler commit exactly once for each message, in
 * order for each key.
 *
 * <pre>{@code
 * Inbox inbox = Inbox.builder(dataSource, bus, "orders", "billing")
 *     .build(Order.class, (connection, message) -> insertInvoice(connection, message.payload()));
 * }</pre>
 *
 * <p>A broker delivers at-least-once. The inbox calls the handler in a transaction that also
 * records the message as done, so a second delivery is recognized and dropped. For messages of an
 * outbox the record is one number for each bucket of keys. For those of foreign producers it is
 * their id.
 *
 * <p>The handler itself can run more than once: after a crash, or when another message of the same
 * transaction fails. Only its writes through the given connection are rolled back. Other effects
 * need the {@linkplain Message#idempotencyKey idempotency key}.
 *
 * <p>A message that fails is stored and retried with back-off, and finally becomes a {@link
 * DeadLetter}. Meanwhile its key is <em>parked</em>: later messages of that key are stored and wait
 * in order, and all other keys continue. A missing number is a {@link Gap}, which stops its bucket
 * in the same way.
 *
 * <p>Thread-safe. All instances of a group must use the same database. The inbox's threads keep the
 * JVM alive until {@link #close}.
 */
public final class Inbox implements AutoCloseable {
  private static final int DESCRIBED = 5;
  private static final int RETRIERS = 3;

  private final CloseActions closeActions = new CloseActions();
  private final Group group;
  private final Bus bus;
  private final Duration shutdownTimeout;
  private final Handling<?> handling;
  private final ParkedKeys parkedKeys;
  private final Gaps gaps;
  private final Repairs repairs;
  private final List<Member> members = new ArrayList<>();
  private final List<Loop> retriers = new ArrayList<>();
  private volatile boolean isClosed;

  <T> Inbox(InboxBuilder options, Class<T> type, MessageHandler<T> handler) {
    group = Group.join(options.database, options.topic, options.group);
    bus = options.bus;
    shutdownTimeout = options.shutdownTimeout;
    handling = new Handling<>(group, options, type, handler, this::wakeRepairs);
    parkedKeys = new ParkedKeys(group);
    gaps = new Gaps(group);
    Intake intake = new Intake(group, options.maxBatch, handling, () -> isClosed);
    repairs = new Repairs(group, options.retention, options.pollInterval, intake);
    for (int i = 0; i < RETRIERS; i++) {
      retriers.add(new Retrier(group, i, options.maxBatch, options.pollInterval, handling).loop());
    }
    for (int i = 0; i < options.concurrency; i++) {
      members.add(new Member(group, i, bus, options.idHeader, intake));
    }
  }

  /**
   * Starts to describe an inbox.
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
            members.stream().map(Member::loop),
            retriers.stream(),
            Stream.of(repairs.loop(), handling.watchdog().loop()))
        .flatMap(loops -> loops)
        .toList();
  }

  /**
   * {@return the dead letters of the group, oldest first}
   *
   * @param limit the most to return, from 1 to 10,000
   */
  public List<DeadLetter> listDeadLetters(int limit) {
    return parkedKeys.listDeadLetters(Checks.range("limit", limit, 1, 10_000));
  }

  /**
   * Gives a dead letter a new set of attempts. Once it succeeds, the waiting messages of its key
   * follow in order.
   *
   * @param id the {@linkplain DeadLetter#id id} of the dead letter
   * @return false if there is no such dead letter
   */
  public boolean retry(String id) {
    return repairing(parkedKeys.retry(requireNonNull(id, "id")));
  }

  /**
   * Gives all dead letters of the group a new set of attempts, for example after an outage.
   *
   * @return their number
   */
  public int retryAll() {
    return repairing(parkedKeys.retryAll());
  }

  /**
   * Deletes a dead letter without handling it. The waiting messages of its key follow in order.
   *
   * @param id the {@linkplain DeadLetter#id id} of the dead letter
   * @return false if there is no such dead letter
   */
  public boolean discard(String id) {
    return repairing(parkedKeys.discard(requireNonNull(id, "id")));
  }

  /**
   * Returns the gaps that stop buckets of the group. To fill one, pass it to {@code Outbox.resend}.
   * A gap is found when a later message of its bucket arrives.
   *
   * @return the first gap of each stopped bucket
   */
  public List<Gap> gaps() {
    return gaps.list();
  }

  /**
   * Accepts the loss of the missing messages. The stored messages behind them follow in order.
   *
   * @param gap as {@link #gaps} returned it
   * @return false if that gap no longer exists
   */
  public boolean skip(Gap gap) {
    return repairing(gaps.skip(requireNonNull(gap, "gap")));
  }

  private <R> R repairing(R result) {
    wakeRepairs();
    return result;
  }

  private void wakeRepairs() {
    repairs.loop().wake();
    retriers.get(0).wake();
  }

  /**
   * Returns when a message of an outbox was written, and when groups in this database handled it.
   * Meant for diagnosis: it may scan the retained history.
   *
   * @param id as {@code Outbox.send} returned it
   * @return what this database knows
   */
  public MessageTrace trace(UUID id) {
    return Traces.find(group.database(), id);
  }

  /**
   * {@return the number of messages on the bus that the group has not received; queries the bus}
   */
  public long lag() {
    return bus.lag(group.topic(), group.name());
  }

  /** {@return what the group has received but not handled; queries the database} */
  public InboxBacklog backlog() {
    return parkedKeys.backlog(gaps().size());
  }

  /** {@return the counts of this instance} */
  public InboxStats stats() {
    return handling.stats(
        members.stream().map(Member::lag).max(Comparator.naturalOrder()).orElseThrow());
  }

  /** {@return the name in logs and meters: the group, a slash and the topic} */
  public String name() {
    return group.toString();
  }

  /**
   * Registers an action that runs at the end of {@link #close}, or now if that has happened.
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

  /** {@return a diagnosis for an operator: why nothing is arriving; never throws} */
  public String describe() {
    StringJoiner lines = new StringJoiner("\n");
    lines.add(this + (isClosed ? " is closed" : "") + ": " + stats());
    lines.add(Failures.orUnknown("unread on " + bus, () -> lag() + " messages"));
    members.forEach(member -> lines.add(member.describe()));
    handling.watchdog().describe().forEach(lines::add);
    lines.add(retriers.get(0).failureLog() + "; " + repairs.loop().failureLog());
    lines.add(Failures.orUnknown("stored", this::describeStored));
    return lines.toString();
  }

  private String describeStored() {
    StringJoiner lines = new StringJoiner("\n").add(backlog().toString());
    parkedKeys.latestFailures(DESCRIBED).forEach(lines::add);
    gaps().stream().limit(DESCRIBED).forEach(gap -> lines.add(Gaps.describe(gap)));
    return lines.toString();
  }

  /**
   * Stops receiving, waits for the running handlers, and leaves the group. Handlers that exceed the
   * {@linkplain InboxBuilder#shutdownTimeout shutdown timeout} are interrupted. Idempotent.
   */
  @Override
  public void close() {
    isClosed = true;
    Loop.stop(loops(), shutdownTimeout);
    closeActions.run();
  }

  @Override
  public String toString() {
    return "Inbox[" + group + "]";
  }
}
