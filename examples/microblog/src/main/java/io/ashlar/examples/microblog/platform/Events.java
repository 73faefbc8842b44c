package io.ashlar.examples.microblog.platform;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.StoppedPartition;
import io.ashlar.messaging.metrics.MessagingMetrics;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.retry.Backoff;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Carries events from a transaction to their handler. Thread-safe.
 *
 * <p>Each shard has its own outbox. The topic depends only on the user, so that a user's events
 * keep their order when the user moves to another shard. The users are split into two halves as
 * they are initially sharded, and each half has its inboxes in its own database. A database that is
 * down therefore delays only its own users. Images have separate topics, so that no fan-out waits
 * for them.
 */
public final class Events implements AutoCloseable {
  private static final int PARTITIONS = 6;
  private static final String GROUP = "microblog";
  private static final JsonMapper MAPPER = new JsonMapper();
  private static final Serializer JSON =
      Serializer.of(MAPPER::writeValueAsBytes, MAPPER::readValue);

  /** Handles all events. If it throws, the event is retried until the handler succeeds. */
  @FunctionalInterface
  public interface Handler {
    /** Handles an event. */
    void handle(Event event) throws Exception;
  }

  /**
   * The events of one shard that are not handled yet.
   *
   * @param outbox committed, and not sent
   * @param broker sent, and not received; -1 if the broker does not respond
   * @param retrying received, and waiting for another attempt
   */
  public record Lag(String shard, long outbox, long broker, long retrying) {}

  private final Shards shards;
  private final Bus bus;
  private final Telemetry telemetry;
  private final Map<String, Outbox> outboxes = new HashMap<>();
  private final Map<String, List<Inbox>> inboxes = new ConcurrentHashMap<>();

  /** Waits for the broker, and starts the relays. Closing this object closes the bus. */
  public Events(Shards shards, Bus bus, Telemetry telemetry) {
    this.shards = shards;
    this.bus = bus;
    this.telemetry = telemetry;
    for (String shard : shards.names()) {
      Outbox outbox = Startup.await("the broker and " + shard, () -> openOutbox(shard));
      outboxes.put(shard, outbox);
      telemetry.bind(MessagingMetrics.of(outbox));
    }
  }

  private Outbox openOutbox(String shard) {
    shards.names().stream()
        .flatMap(each -> topicsOf(each).stream())
        .forEach(topic -> bus.createTopic(topic, PARTITIONS));
    // Only one instance at a time relays a topic. It finds the events that other instances have
    // written by polling.
    return Outbox.builder(shards.pool(shard), bus, shard)
        .serializer(JSON)
        .tracing(telemetry.messaging())
        .pollInterval(Duration.ofMillis(200))
        .build();
  }

  /** Returns the topics whose inboxes are in a shard. */
  private List<String> topicsOf(String shard) {
    return IntStream.range(0, 2)
        .filter(half -> shards.names().get(half % shards.names().size()).equals(shard))
        .boxed()
        .flatMap(half -> Stream.of("feed-" + half, "images-" + half))
        .toList();
  }

  /** Writes an event, which is handled if and only if the transaction commits. */
  public void publish(Shards.Transaction transaction, Event event) throws SQLException {
    int half =
        transaction
            .sql()
            .list("SELECT hashtext(?) & 1", row -> row.getInt(1), transaction.user())
            .get(0);
    String topic = (event instanceof Event.Uploaded ? "images-" : "feed-") + half;
    outbox(transaction.shard()).send(transaction.sql().connection(), topic, event.key(), event);
  }

  /** Joins the consumer group of each topic. */
  public void consume(Handler handler) {
    for (String shard : shards.names()) {
      inboxes.put(
          shard,
          topicsOf(shard).stream()
              .map(topic -> Startup.await(shard, () -> openInbox(shard, topic, handler)))
              .toList());
      inboxes(shard).forEach(inbox -> telemetry.bind(MessagingMetrics.of(inbox)));
    }
  }

  private Inbox openInbox(String shard, String topic, Handler handler) {
    return Inbox.builder(shards.pool(shard), bus, topic, GROUP + "-" + topic)
        // A handler fails only while another server is down, so an event is never dead-lettered.
        .maxAttempts(Integer.MAX_VALUE)
        .backoff(Backoff.equalJitter(Duration.ofMillis(200), Duration.ofSeconds(3)))
        .pollInterval(Duration.ofSeconds(1))
        // Longer than the outbox and the broker keep an event, so that replays are deduplicated.
        .retention(Duration.ofDays(30))
        .shutdownTimeout(Duration.ofSeconds(2))
        .serializer(JSON)
        .tracing(telemetry.messaging())
        .build(Event.class, (connection, message) -> handler.handle(message.payload()));
  }

  /**
   * Replays a topic if the broker has lost some of its events, for example in a power loss. It is
   * not known how old the lost events are, so the outbox sends all that it retains, and the inbox
   * drops the duplicates.
   */
  public void replayLostEvents(String shard) {
    List<Inbox> ofShard = inboxes(shard);
    for (int i = 0; i < ofShard.size(); i++) {
      Inbox inbox = ofShard.get(i);
      List<StoppedPartition> stopped = inbox.stoppedPartitions();
      if (!stopped.isEmpty()) {
        String topic = topicsOf(shard).get(i);
        outboxes.values().forEach(outbox -> outbox.replay(topic, Instant.EPOCH));
        stopped.forEach(partition -> inbox.resume(partition.partition()));
      }
    }
  }

  /** {@return the lag of all instances together; queries the shard and the broker} */
  public Lag lag(String shard) {
    return new Lag(
        shard,
        outbox(shard).backlog().messages(),
        lagAtBroker(shard),
        inboxes(shard).stream().mapToLong(inbox -> inbox.backlog().stored()).sum());
  }

  private long lagAtBroker(String shard) {
    try {
      return Deadline.after(Duration.ofMillis(300))
          .call(() -> inboxes(shard).stream().mapToLong(Inbox::lag).sum());
    } catch (ResilienceException brokerIsDown) {
      return -1;
    }
  }

  private Outbox outbox(String shard) {
    return requireNonNull(outboxes.get(shard), shard);
  }

  private List<Inbox> inboxes(String shard) {
    return inboxes.getOrDefault(shard, List.of());
  }

  @Override
  public void close() {
    inboxes.values().forEach(ofShard -> ofShard.forEach(Inbox::close));
    outboxes.values().forEach(Outbox::close);
    bus.close();
  }
}
