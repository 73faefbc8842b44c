package io.ashlar.spring.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.messaging.DeadLetter;
import io.ashlar.messaging.DeadLetterQueue;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.outbox.Outbox;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.lang.Nullable;

/** Lets an operator inspect and repair the outboxes, inboxes and task queues over HTTP or JMX. */
@Endpoint(id = "messaging", defaultAccess = Access.NONE)
@SuppressWarnings(
    "deprecation") // Boot 3.5 recognizes optional parameters only by Spring's Nullable.
class MessagingEndpoint {
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_PAYLOAD_BYTES = 2_000;

  /** What an operator can request. */
  enum Action {
    RETRY,
    RETRY_ALL,
    DISCARD,
    PAUSE,
    RESUME,
    REPLAY
  }

  private final ListableBeanFactory beans;
  private final Inboxes inboxes;

  MessagingEndpoint(ListableBeanFactory beans, Inboxes inboxes) {
    this.beans = beans;
    this.inboxes = inboxes;
  }

  /** Names a bean as in the application context, and a listener's inbox as {@code group:topic}. */
  private Map<String, DeadLetterQueue> queues() {
    Map<String, DeadLetterQueue> queues =
        new TreeMap<>(beans.getBeansOfType(DeadLetterQueue.class));
    inboxes.all().forEach(inbox -> queues.put(inbox.name().replace('/', ':'), inbox));
    return queues;
  }

  @ReadOperation
  public Map<String, List<String>> describeAll() {
    Map<String, List<String>> lines = new TreeMap<>();
    queues().forEach((name, queue) -> lines.put(name, queue.describe().lines().toList()));
    return lines;
  }

  @ReadOperation
  public List<Map<String, Object>> listDeadLetters(@Selector String name, @Nullable Integer limit) {
    return checked(() ->
        find(name, DeadLetterQueue.class)
            .listDeadLetters(limit == null ? DEFAULT_LIMIT : limit)
            .stream()
            .map(MessagingEndpoint::describe)
            .toList());
  }

  private static Map<String, Object> describe(DeadLetter letter) {
    byte[] payload = letter.envelope().payload();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", letter.id());
    fields.put("key", Objects.toString(letter.envelope().key(), ""));
    fields.put("failure", letter.failure());
    fields.put("failedAt", letter.failedAt().toString());
    fields.put("attempts", letter.attempts());
    fields.put("waiting", letter.waiting());
    fields.put("headers", letter.envelope().headers());
    fields.put(
        "payload", new String(payload, 0, Math.min(payload.length, MAX_PAYLOAD_BYTES), UTF_8));
    return fields;
  }

  @WriteOperation
  public Map<String, Object> act(
      @Selector String name,
      Action action,
      @Nullable String id,
      @Nullable Integer partition,
      @Nullable String topic,
      @Nullable Instant since) {
    Object result =
        checked(() ->
            switch (action) {
              case RETRY -> find(name, DeadLetterQueue.class).retry(required("id", id));
              case RETRY_ALL -> find(name, DeadLetterQueue.class).retryAll();
              case DISCARD -> find(name, DeadLetterQueue.class).discard(required("id", id));
              case REPLAY ->
                  find(name, Outbox.class)
                      .replay(required("topic", topic), required("since", since));
              case PAUSE -> pause(find(name, Inbox.class), partition);
              case RESUME -> resume(find(name, Inbox.class), partition);
            });
    return Map.of("result", result);
  }

  private static boolean pause(Inbox inbox, @Nullable Integer partition) {
    if (partition != null) {
      throw new IllegalArgumentException("Only a whole group can be paused");
    }
    inbox.pause();
    return true;
  }

  private static boolean resume(Inbox inbox, @Nullable Integer partition) {
    if (partition != null) {
      return inbox.resume(partition);
    }
    inbox.resume();
    return true;
  }

  private <T> T find(String name, Class<T> type) {
    Map<String, DeadLetterQueue> queues = queues();
    queues.values().removeIf(queue -> !type.isInstance(queue));
    return type.cast(required("one of the names " + queues.keySet(), queues.get(name)));
  }

  private static <T> T required(String parameter, @Nullable T value) {
    if (value == null) {
      throw new IllegalArgumentException("This operation needs " + parameter);
    }
    return value;
  }

  /** Turns the operator's mistakes into the status 400. */
  private static <T> T checked(Supplier<T> operation) {
    try {
      return operation.get();
    } catch (IllegalArgumentException e) {
      String reason = String.valueOf(e.getMessage());
      throw new InvalidEndpointRequestException(reason, reason, e);
    }
  }
}
