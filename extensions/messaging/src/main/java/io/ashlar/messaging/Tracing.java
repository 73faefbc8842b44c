package io.ashlar.messaging;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Creates the spans of messages and tasks. {@code MessagingTracing} implements it with Micrometer.
 * Implementations must be thread-safe. If one throws, the send or the attempt fails.
 */
public interface Tracing {
  /** A span that is the current one of its thread until it ends. */
  @FunctionalInterface
  interface Span {
    /**
     * Ends the span, in the thread that has started it.
     *
     * @param failure null after a success
     */
    void end(@Nullable Throwable failure);
  }

  /**
   * Starts the span in which a message or a task is stored.
   *
   * @param system {@code outbox} or {@code redis}
   * @param destination the topic or the queue
   * @param headers receives the context of the span
   * @return the span
   */
  default Span send(String system, String destination, Map<String, String> headers) {
    return failure -> {};
  }

  /**
   * Starts the span of one attempt of a handler.
   *
   * @param system {@code kafka}, {@code log} or {@code redis}
   * @param destination the topic or the queue
   * @param id of the message or the task
   * @param headers the headers, which carry the sender's trace context
   * @return the span
   */
  default Span process(String system, String destination, String id, Map<String, String> headers) {
    return failure -> {};
  }

  /**
   * {@return an implementation that creates no spans; {@code traceparent} is still passed on
   * through the MDC}
   */
  static Tracing none() {
    return new Tracing() {};
  }
}
