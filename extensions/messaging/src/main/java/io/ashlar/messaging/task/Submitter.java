package io.ashlar.messaging.task;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.Sender;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.engine.TraceParent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Puts tasks into Redis, for the application and for the relay of an outbox. Thread-safe. */
final class Submitter implements Sender {
  /**
   * How long Redis remembers an id that was generated here. The only duplicate of such a task is a
   * command that Lettuce sends again after it has reconnected.
   */
  private static final Duration GENERATED_ID_RETENTION = Duration.ofMinutes(1);

  /** Bounds the time for which one call blocks Redis. */
  private static final int TASKS_PER_CALL = 500;

  private final String name;
  private final QueueScript script;
  private final Duration retention;
  private final Runnable onSubmitted;

  Submitter(String name, QueueScript script, Duration retention, Runnable onSubmitted) {

    this.name = name;
    this.script = script;
    this.retention = retention;
    this.onSubmitted = onSubmitted;
  }

  String idOf(TaskOptions options) {
    String id = options.values().get(TaskOptions.ID);
    return id != null ? id : UUID.randomUUID().toString();
  }

  Submission submit(byte[] payload, TaskOptions options, Tracing tracing) {
    String id = idOf(options);
    Map<String, String> headers = new HashMap<>(options.values());
    Tracing.Span span = tracing.send(QueueScript.SYSTEM, name, headers);
    boolean isNew;
    try {
      TraceParent.current().ifPresent(trace -> headers.putIfAbsent(Envelope.TRACEPARENT, trace));
      isNew = script.run("submit", arguments(id, payload, new TaskOptions(headers))).number() > 0;
    } catch (Throwable e) {
      span.end(e);
      throw e;
    }
    span.end(null);
    onSubmitted.run();
    return new Submission(id, isNew);
  }

  @Override
  public void send(String topic, List<Envelope> envelopes) {
    for (int from = 0; from < envelopes.size(); from += TASKS_PER_CALL) {
      List<Object> arguments = new ArrayList<>();
      for (Envelope task :
          envelopes.subList(from, Math.min(envelopes.size(), from + TASKS_PER_CALL))) {
        TaskOptions options = new TaskOptions(task.headers());
        arguments.addAll(arguments(idOf(options), task.payload(), options));
      }
      script.run("submit", arguments);
      onSubmitted.run();
    }
  }

  /** Returns one task's arguments for the script's {@code submit} function. */
  List<Object> arguments(String id, byte[] payload, TaskOptions options) {
    Map<String, String> values = options.values();
    Duration idRetention =
        values.containsKey(TaskOptions.ID)
            ? retention
            : Collections.min(List.of(retention, GENERATED_ID_RETENTION));
    return List.of(
        id,
        payload,
        idRetention.toMillis(),
        values.getOrDefault(TaskOptions.AT, ""),
        values.getOrDefault(TaskOptions.DELAY, "0"),
        TaskHeaders.encode(values));
  }

  @Override
  public String toString() {
    return "the queue " + name;
  }
}
