package io.ashlar.messaging;

import io.ashlar.resilience.Deadline;
import java.util.List;

/** The sending half of a {@link Bus}, which is all that an outbox needs. Thread-safe. */
@FunctionalInterface
public interface Sender {
  /**
   * Sends messages in order, and waits until all are stored or the current {@link Deadline} passes.
   *
   * @param topic up to 249 letters, digits, dots, underscores and hyphens
   * @param envelopes the messages
   * @throws InvalidMessageException if a message is too large
   * @throws MessagingException if not all were acknowledged; any of them may have been stored
   */
  void send(String topic, List<Envelope> envelopes);

  /**
   * Returns the size of the largest message that a topic accepts, as far as it is known.
   *
   * @param topic the topic
   * @return the largest {@link Envelope#sizeBytes}; 1,000,000 unless overridden
   */
  default int maxMessageBytes(String topic) {
    return 1_000_000;
  }
}
