package io.ashlar.messaging;

import io.ashlar.resilience.Deadline;
import java.util.List;
import java.util.UUID;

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

  /**
   * Opens a session, and fences all earlier sessions of the same writer: once this method has
   * returned, they can no longer deliver anything.
   *
   * <p>{@code KafkaBus} and {@code MemoryBus} implement this fencing. The default implementation
   * only calls {@link #send}, which suffices for a destination that ignores duplicates and does not
   * depend on their order.
   *
   * @param topic the topic
   * @param writerId shared by the processes that take turns sending the same messages
   * @return the session, which the caller closes
   * @throws MessagingException if the destination cannot be reached
   */
  default Session openSession(String topic, UUID writerId) {
    return envelopes -> send(topic, envelopes);
  }

  /** One writer's exclusive right to send to a topic. Used by one thread at a time. */
  @FunctionalInterface
  interface Session extends AutoCloseable {
    /**
     * Sends messages in order, and waits until all are stored. Even if the call fails, a bus never
     * delivers a message without the earlier messages of its key.
     *
     * @param envelopes the messages
     * @throws InvalidMessageException if the destination rejects a message; close the session
     * @throws MessagingException if the session is fenced or the send fails; close the session
     */
    void send(List<Envelope> envelopes);

    /** Releases the session's resources without waiting. */
    @Override
    default void close() {}
  }
}
