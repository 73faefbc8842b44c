package io.ashlar.messaging.outbox;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Sender;
import io.ashlar.messaging.engine.Checks;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** The destination of each topic. Thread-safe. */
final class Routes {
  /** Every broker accepts this size, so a writer need not ask the broker for its limit. */
  private static final int SMALL_BYTES = 2_048;

  private final Sender bus;
  private final Map<String, Sender> routed = new ConcurrentHashMap<>();

  Routes(Sender bus) {
    this.bus = bus;
  }

  void add(String topic, Sender sender) {
    if (!Checks.name("topic", topic).startsWith(Outbox.ROUTED_PREFIX)) {
      throw new IllegalArgumentException(
          "topic=" + topic + ", must begin with " + Outbox.ROUTED_PREFIX);
    }
    routed.put(topic, requireNonNull(sender, "sender"));
  }

  boolean has(String topic) {
    return !topic.startsWith(Outbox.ROUTED_PREFIX) || routed.containsKey(topic);
  }

  Sender require(String topic) {
    if (!has(topic)) {
      throw new IllegalArgumentException(
          "topic=" + topic + " begins with " + Outbox.ROUTED_PREFIX + " but has no route");
    }
    return routed.getOrDefault(topic, bus);
  }

  /**
   * Opens a session for a topic. A route can be replaced at any time, so its destination is looked
   * up for each send.
   */
  Sender.Session openSession(String topic, UUID writerId) {
    return routed.containsKey(topic)
        ? envelopes -> require(topic).send(topic, envelopes)
        : bus.openSession(topic, writerId);
  }

  void checkSize(String topic, long bytes) {
    Sender sender = require(topic);
    if (bytes > SMALL_BYTES) {
      Checks.size(topic, bytes, sender.maxMessageBytes(topic));
    }
  }
}
