package io.ashlar.messaging.task;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.TypeRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/** The id of one task, and the time at which it becomes due. Immutable. */
public final class TaskOptions {
  private static final TaskOptions DEFAULTS = new TaskOptions(Map.of());
  private static final long MAX_EPOCH_SECOND =
      Instant.parse("9999-12-31T00:00:00Z").getEpochSecond();

  // The names are also those of the headers of a task in an outbox.
  static final String ID = "task-id";
  static final String AT = "task-at-millis";
  static final String DELAY = "task-delay-millis";

  private final Map<String, String> values;

  TaskOptions(Map<String, String> values) {
    this.values = values;
  }

  /** {@return the options of a task that runs now, with a generated id} */
  public static TaskOptions ofDefaults() {
    return DEFAULTS;
  }

  /**
   * Makes the submission idempotent: it is ignored while a task with this id is unfinished or dead,
   * and for the queue's retention time after its success.
   *
   * @param id from 1 to 500 characters, such as {@code "receipt-" + order.id()}
   * @return the new options
   */
  public TaskOptions withId(String id) {
    return with(ID, Checks.id("id", id));
  }

  /**
   * Delays the task, by Redis's clock. A delay is added to a {@linkplain #withTime time}.
   *
   * @param delay up to 100 years; zero or negative for none
   * @return the new options
   */
  public TaskOptions withDelay(Duration delay) {
    // Checks.time rejects zero, so one millisecond is added for the check and then subtracted.
    return with(
        DELAY, delay.isNegative() ? 0 : Checks.time("delay", delay.plusMillis(1)).toMillis() - 1);
  }

  /**
   * Sets the time at which the task becomes due, by Redis's clock.
   *
   * @param time a past time means now
   * @return the new options
   */
  public TaskOptions withTime(Instant time) {
    return with(
        AT,
        1000
                * Checks.range(
                    "time.epochSecond", Math.max(0, time.getEpochSecond()), 0, MAX_EPOCH_SECOND)
            + time.getNano() / 1_000_000);
  }

  TaskOptions withTypeOf(Object payload) {
    return with(Envelope.TYPE, TypeRegistry.nameOf(TypeRegistry.classOf(payload)));
  }

  private TaskOptions with(String name, Object value) {
    Map<String, String> changed = new TreeMap<>(values);
    changed.put(name, value.toString());
    return new TaskOptions(changed);
  }

  Map<String, String> values() {
    return values;
  }

  @Override
  public String toString() {
    return "TaskOptions" + values;
  }
}
