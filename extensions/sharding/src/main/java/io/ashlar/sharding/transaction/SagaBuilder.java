package io.ashlar.sharding.transaction;

import static java.util.Objects.requireNonNull;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.sharding.ShardedDatabase;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.SqlWaits;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Saga}. The steps run in the order in which they are added. Not thread-safe. */
public final class SagaBuilder {
  /**
   * The SQLSTATEs of transient failures: lost connections, deadlocks, exhausted resources, lock
   * timeouts, shutdowns, moved buckets.
   */
  private static final Pattern TRANSIENT_STATE = Pattern.compile("(08|40|53|57).*|55P03|25P03");

  final DataSource log;
  final String name;
  final List<Step> steps = new ArrayList<>();
  final List<Step> confirms = new ArrayList<>();
  final Set<DataSource> databases = new LinkedHashSet<>();
  final Map<String, Step.Location> locations = new HashMap<>();
  Duration stepTimeout = Duration.ofSeconds(30);
  Duration overdueAfter = Duration.ofHours(1);
  int maxAttempts = 10;
  Backoff backoff = Backoff.equalJitter(Duration.ofSeconds(1), Duration.ofMinutes(5));
  Predicate<Throwable> retryIf = SagaBuilder::isTransient;
  Duration lease = Duration.ofSeconds(30);
  Duration retention = Duration.ofDays(7);
  Consumer<? super SagaStatus> onStuck = status -> {};
  private @Nullable Duration recoveryInterval = Duration.ofSeconds(1);

  SagaBuilder(DataSource log, String name) {
    this.log = log;
    this.name = name;
  }

  /**
   * Adds a step in an unsharded database. Its action commits at most once, and its compensation
   * exactly once if the action has committed and the saga fails.
   *
   * @param step a unique name
   * @param database the pool of one database that is not a shard
   * @param action the work
   * @param compensation undoes it
   * @return this builder
   */
  public SagaBuilder step(
      String step, DataSource database, LocalAction action, LocalAction compensation) {
    return localStep(step, locationOf(database), action, compensation);
  }

  /**
   * Adds a step on a shard key. The shard is looked up for each call, and the step's bookkeeping
   * moves with the key.
   *
   * @param step a name that is unique in this saga
   * @param shards the sharded database
   * @param key returns a valid shard key, and the same one for each call of one saga. Without one,
   *     the compensation fails too, and the saga gets stuck
   * @param action the work
   * @param compensation undoes the work
   * @return this builder
   */
  public SagaBuilder step(
      String step,
      ShardedDatabase shards,
      Function<SagaCall, ?> key,
      LocalAction action,
      LocalAction compensation) {
    return localStep(step, new Step.OnKey(shards, key), action, compensation);
  }

  private SagaBuilder localStep(
      String step, Step.Location location, LocalAction action, LocalAction compensation) {
    locations.putIfAbsent(step, location);
    return remoteStep(
        step,
        Step.guarded(location, Barrier::beginTry, action),
        Step.guarded(location, Barrier::beginCancel, compensation));
  }

  private Step.Location locationOf(DataSource database) {
    databases.add(requireNonNull(database, "database"));
    return new Step.InDatabase(database);
  }

  /**
   * Adds a step in another service.
   *
   * @param step a unique name
   * @param action the call
   * @param compensation undoes it; also called if the action has failed
   * @return this builder
   */
  public SagaBuilder remoteStep(String step, RemoteAction action, RemoteAction compensation) {
    return add(step, Step.immediate(action), compensation, Duration.ZERO);
  }

  /**
   * Adds a step that waits for an event outside of the saga, such as a webhook. While its action
   * returns false, the saga holds no thread and uses up no attempts. To limit the wait, throw an
   * exception that is not {@linkplain #retryIf retried}.
   *
   * @param step a unique name
   * @param interval the time until the action is called again, unless {@link Saga#wake} shortens it
   * @param action the call
   * @param compensation undoes it; also called if the action has failed
   * @return this builder
   */
  public SagaBuilder waitingStep(
      String step, Duration interval, WaitingAction action, RemoteAction compensation) {
    return add(
        step,
        requireNonNull(action, "action"),
        compensation,
        SqlWaits.positive("interval", interval));
  }

  private SagaBuilder add(
      String step, WaitingAction action, RemoteAction compensation, Duration interval) {
    if (steps.stream().anyMatch(known -> known.name().equals(step))) {
      throw new IllegalArgumentException("step " + step + " is added twice");
    }
    steps.add(new Step(step, step, action, requireNonNull(compensation, "compensation"), interval));
    return this;
  }

  /**
   * Adds a participant of try-confirm-cancel in an unsharded database. The confirms run after all
   * steps and tries have succeeded, and are then retried rather than cancelled.
   *
   * @param step a unique name
   * @param database the pool of one database that is not a shard
   * @param reserve the try: checks and reserves, so that the confirm cannot fail
   * @param confirm uses the reservation
   * @param cancel releases it
   * @return this builder
   */
  public SagaBuilder reservation(
      String step,
      DataSource database,
      LocalAction reserve,
      LocalAction confirm,
      LocalAction cancel) {
    return localReservation(step, locationOf(database), reserve, confirm, cancel);
  }

  /**
   * Adds a participant of try-confirm-cancel on a shard key. The shard is looked up for each call,
   * and the step's bookkeeping moves with the key.
   *
   * @param step a name that is unique in this saga
   * @param shards the sharded database
   * @param key returns a valid shard key, and the same one for each call of one saga. Without one,
   *     the compensation fails too, and the saga gets stuck
   * @param reserve sets the resource aside
   * @param confirm uses the reservation
   * @param cancel releases the reservation
   * @return this builder
   */
  public SagaBuilder reservation(
      String step,
      ShardedDatabase shards,
      Function<SagaCall, ?> key,
      LocalAction reserve,
      LocalAction confirm,
      LocalAction cancel) {
    return localReservation(step, new Step.OnKey(shards, key), reserve, confirm, cancel);
  }

  private SagaBuilder localReservation(
      String step,
      Step.Location location,
      LocalAction reserve,
      LocalAction confirm,
      LocalAction cancel) {
    localStep(step, location, reserve, cancel);
    return confirm(step, Step.guarded(location, Barrier::beginConfirm, confirm));
  }

  /**
   * Adds a participant of try-confirm-cancel in another service, which uses a {@link Barrier}.
   *
   * @param step a unique name
   * @param reserve calls the try
   * @param confirm calls the confirm
   * @param cancel calls the cancel
   * @return this builder
   */
  public SagaBuilder remoteReservation(
      String step, RemoteAction reserve, RemoteAction confirm, RemoteAction cancel) {
    remoteStep(step, reserve, cancel);
    return confirm(step, requireNonNull(confirm, "confirm"));
  }

  private SagaBuilder confirm(String step, RemoteAction confirm) {
    confirms.add(new Step("confirm " + step, step, Step.immediate(confirm), null, Duration.ZERO));
    return this;
  }

  /**
   * Sets how often a step is attempted. When an action has used up its attempts, the saga is
   * compensated. When a compensation or a confirm has used them up, the saga is {@linkplain
   * SagaState#STUCK stuck}.
   *
   * @param attempts positive; by default 10
   * @return this builder
   */
  public SagaBuilder maxAttempts(int attempts) {
    if (attempts < 1) {
      throw new IllegalArgumentException("maxAttempts=" + attempts + ", must be positive");
    }
    maxAttempts = attempts;
    return this;
  }

  /**
   * Sets the waits between attempts.
   *
   * @param backoff by default from 1 second to 5 minutes, with jitter
   * @return this builder
   */
  public SagaBuilder backoff(Backoff backoff) {
    this.backoff = requireNonNull(backoff, "backoff");
    return this;
  }

  /**
   * Sets which failures of an action are retried instead of compensated.
   *
   * @param predicate by default I/O errors, transient SQL errors, rejections by a guard, and
   *     retryable failures of Ashlar's modules, also among the causes
   * @return this builder
   */
  public SagaBuilder retryIf(Predicate<Throwable> predicate) {
    retryIf = requireNonNull(predicate, "predicate");
    return this;
  }

  /**
   * Sets how long a step may take before another instance continues the saga.
   *
   * @param duration by default 30 seconds
   * @return this builder
   */
  public SagaBuilder lease(Duration duration) {
    lease = SqlWaits.positive("lease", duration);
    return this;
  }

  /**
   * Sets how long an ended saga is remembered, so that its id is not started again.
   *
   * @param retention by default 7 days
   * @return this builder
   */
  public SagaBuilder retention(Duration retention) {
    this.retention = SqlWaits.positive("retention", retention);
    return this;
  }

  /**
   * Sets a listener for sagas that get stuck. They are also logged as errors.
   *
   * @param listener runs in the thread of the last attempt; its exceptions are logged
   * @return this builder
   */
  public SagaBuilder onStuck(Consumer<? super SagaStatus> listener) {
    onStuck = requireNonNull(listener, "listener");
    return this;
  }

  /**
   * Disables the background threads that call {@link Saga#recover} every second. The application
   * must then call that method itself, or failed steps are never retried.
   *
   * @return this builder
   */
  public SagaBuilder withoutRecovery() {
    recoveryInterval = null;
    return this;
  }

  /**
   * Limits each call of an action, a confirm or a compensation. The call runs in another thread
   * with this deadline, and is interrupted when it passes. That counts as a transient failure.
   *
   * @param time 30 seconds by default
   * @return this builder
   */
  public SagaBuilder stepTimeout(Duration time) {
    stepTimeout = SqlWaits.positive("stepTimeout", time);
    return this;
  }

  /**
   * Sets the age at which an unfinished saga is logged and counted in {@link SagaStats#overdue}. A
   * saga whose steps belong to another release of the application also counts as overdue once no
   * instance has continued it for a {@link #lease}.
   *
   * @param duration one hour by default
   * @return this builder
   */
  public SagaBuilder overdueAfter(Duration duration) {
    overdueAfter = SqlWaits.positive("overdueAfter", duration);
    return this;
  }

  /**
   * Creates the tables unless they exist, and starts the recovery.
   *
   * @return the saga's coordinator
   * @throws SQLException if a database fails
   * @throws IllegalStateException if no step was added
   */
  public Saga build() throws SQLException {
    if (steps.isEmpty()) {
      throw new IllegalStateException("no step was added");
    }
    Saga saga = new Saga(this);
    saga.startRecovery(recoveryInterval);
    return saga;
  }

  private static boolean isTransient(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(32)
        .anyMatch(cause ->
            cause instanceof IOException
                || cause instanceof SQLTransientException
                || cause instanceof CallRejectedException
                || cause instanceof CallAbandonedException
                || cause instanceof TimeLimitExceededException
                || (cause instanceof ResilienceException known && known.isRetryable())
                || (cause instanceof SQLException e
                    && TRANSIENT_STATE.matcher(Errors.state(e)).matches()));
  }
}
