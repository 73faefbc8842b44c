package io.ashlar.sharding.transaction;

import static java.util.Objects.requireNonNull;

import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.sharding.cluster.Installation;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.SqlStates;
import io.ashlar.sharding.transaction.SagaLog.Change;
import io.ashlar.sharding.transaction.SagaLog.Failures;
import io.ashlar.sharding.transaction.SagaLog.Row;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A sequence of steps that either all happen, or are compensated in reverse order (Garcia-Molina
 * and Salem, 1987). With {@linkplain SagaBuilder#reservation reservations} as steps, it is the
 * coordinator of try-confirm-cancel. Thread-safe.
 *
 * <p>Each saga is a row that records its next step, so any instance continues it after a crash. An
 * instance that was only slow may then run a step at the same time. That is harmless: the {@link
 * Barrier} admits each local action once and never after its compensation, and only one instance
 * can advance the row. A failed action is compensated, too, because its outcome may be unknown.
 *
 * <p>There is no isolation: others see the effect of each step as soon as it commits.
 */
public final class Saga implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Saga.class);
  private static final int MAX_FAILURE_LENGTH = 2_000;
  private static final int WORKERS = 4;

  /** The time for which the recovery leaves an enlisted saga to its caller. */
  private static final Duration HEAD_START = Duration.ofSeconds(1);

  private final String name;
  private final List<Step> steps;
  private final Map<String, Step.Location> locations;
  private final TimeLimiter stepLimit;
  private final Duration overdueAfter;
  private final SagaLog log;
  private final int maxAttempts;
  private final Backoff backoff;
  private final Predicate<Throwable> retryIf;
  private final Duration lease;
  private final Duration retention;
  private final Consumer<? super SagaStatus> onStuck;
  private final RecoveryLoop recovery = new RecoveryLoop();
  private final LongAdder completed = new LongAdder();
  private final LongAdder compensated = new LongAdder();
  private final LongAdder stuck = new LongAdder();
  private final AtomicLong overdue = new AtomicLong();

  /** The sagas that the recovery of this instance is running, so that each occupies one worker. */
  private final Set<String> recovering = ConcurrentHashMap.newKeySet();

  Saga(SagaBuilder options) throws SQLException {
    name = options.name;
    steps = Stream.concat(options.steps.stream(), options.confirms.stream()).toList();
    locations = Map.copyOf(options.locations);
    stepLimit = TimeLimiter.builder(options.stepTimeout).name(name).build();
    overdueAfter = options.overdueAfter;
    log = new SagaLog(options.log, name, steps.stream().map(Step::name).toList());
    maxAttempts = options.maxAttempts;
    backoff = options.backoff;
    retryIf = options.retryIf;
    lease = options.lease;
    retention = options.retention;
    onStuck = options.onStuck;
    for (DataSource database : options.databases) {
      Installation.requireUnsharded(
          database, "Name a key instead: step(name, shards, call -> key, ...)");
      Barrier.install(database);
    }
  }

  /**
   * {@return a builder}
   *
   * @param log the database that stores the sagas' progress, which all instances must share
   * @param name the kind of saga. An instance continues only sagas with this name and its own list
   *     of steps, so keep the old definition running until its sagas have ended
   */
  public static SagaBuilder builder(DataSource log, String name) {
    return new SagaBuilder(requireNonNull(log, "log"), requireNonNull(name, "name"));
  }

  void startRecovery(@Nullable Duration interval) {
    recovery.start(name, interval, this::recover);
    for (int i = 1; i < WORKERS; i++) {
      // The extra threads work only while another one is busy, so only one thread of an idle
      // instance polls the log.
      recovery.start(name + "-" + i, interval, () -> recovering.isEmpty() ? 0 : recover());
    }
  }

  /**
   * Stores a saga and runs it in this thread, until it ends or has to wait for a retry. If the id
   * exists, this only returns its status, so the call can be repeated.
   *
   * @param id unique among the sagas of this name
   * @param payload the arguments for the steps, such as JSON
   * @return the saga's status; the recovery continues it if it has not ended
   * @throws SQLException if the log fails, in which case a stored saga still continues; or if the
   *     id exists with another payload
   */
  public SagaStatus start(String id, String payload) throws SQLException {
    recovery.lifeCycle.requireOpen(this);
    Optional<Row> row =
        log.insert(requireNonNull(id, "id"), requireNonNull(payload, "payload"), lease);
    if (row.isPresent()) {
      return drive(row.get());
    }
    SagaStatus known = existing(id).status();
    if (!known.payload().equals(payload)) {
      throw Errors.invalid(
          "Saga " + id + " of " + name + " exists with another payload.",
          SqlStates.UNIQUE_VIOLATION);
    }
    return known;
  }

  /**
   * Stores a saga if and only if the caller's transaction commits, so that no crash can separate it
   * from the rows that it is about. Call {@link #run} after the commit. Otherwise the recovery
   * starts it, a second later at the earliest.
   *
   * @param connection the caller's transaction, in the database of the log
   * @param id unique among the sagas of this name
   * @param payload the arguments for the steps, such as JSON
   * @return false if the id exists; that saga is unchanged
   * @throws SQLException if the log fails
   */
  public boolean enlist(Connection connection, String id, String payload) throws SQLException {
    recovery.lifeCycle.requireOpen(this);
    return log.insert(
            connection, requireNonNull(id, "id"), requireNonNull(payload, "payload"), HEAD_START)
        .isPresent();
  }

  /**
   * Runs an {@linkplain #enlist enlisted} saga in this thread, until it ends or has to wait. If it
   * has already begun, this only returns its status.
   *
   * @param id the id with which the saga was started
   * @return the saga's status
   * @throws SQLException if the log fails, or the saga's transaction was rolled back
   */
  public SagaStatus run(String id) throws SQLException {
    recovery.lifeCycle.requireOpen(this);
    Optional<Row> row = log.claimNew(id, lease);
    return row.isPresent() ? drive(row.get()) : existing(id).status();
  }

  /**
   * Ends the wait of a saga when the caller's transaction commits: the next recovery calls its
   * {@linkplain SagaBuilder#waitingStep waiting step}. The signal is not lost if that step is
   * running at the same time.
   *
   * @param connection the caller's transaction, in the database of the log
   * @param id the id with which the saga was started
   * @return false unless the saga is {@link SagaState#RUNNING}
   * @throws SQLException if the log fails
   */
  public boolean wake(Connection connection, String id) throws SQLException {
    return log.wake(connection, id);
  }

  /**
   * Returns the status of a saga.
   *
   * @param id the id with which the saga was started
   * @return its status, or empty if it is unknown or older than the retention
   * @throws SQLException if the log fails
   */
  public Optional<SagaStatus> status(String id) throws SQLException {
    return log.find(id).map(Row::status);
  }

  /**
   * Returns the sagas that have not ended, the stuck ones first.
   *
   * @param limit the maximum number
   * @return their statuses
   * @throws SQLException if the log fails
   */
  public List<SagaStatus> listUnfinished(int limit) throws SQLException {
    return log.unfinished(limit).stream().map(Row::status).toList();
  }

  /**
   * Continues a stuck saga in this thread, after its cause was fixed.
   *
   * @param id the id with which the saga was started
   * @return the saga's status now
   * @throws SQLException if the log fails, or the saga is unknown or not stuck
   */
  public SagaStatus resume(String id) throws SQLException {
    Row row = existing(id);
    Optional<Row> resumed =
        row.status().state() == SagaState.STUCK
            ? log.update(row, moveTo(row.step(), row.backward(), row.failures()))
            : Optional.empty();
    if (resumed.isEmpty()) {
      throw Errors.invalid(
          "Only a stuck saga with the steps of this instance resumes: " + row.status(),
          SqlStates.OBJECT_NOT_IN_PREREQUISITE_STATE);
    }
    return drive(resumed.get());
  }

  /**
   * Continues the sagas whose retry is due or whose instance has died, and deletes old ones. A
   * background thread calls this by default.
   *
   * @return how many sagas were continued
   * @throws SQLException if the log fails
   */
  public int recover() throws SQLException {
    reportOverdue();
    int count = 0;
    while (!recovery.lifeCycle.isClosed()) {
      Optional<Row> row = log.claim(lease, List.copyOf(recovering));
      if (row.isEmpty()) {
        purge();
        break;
      }
      String id = row.get().status().id();
      recovering.add(id);
      try {
        drive(row.get());
      } finally {
        recovering.remove(id);
      }
      count++;
    }
    return count;
  }

  private void reportOverdue() throws SQLException {
    long count = log.countOverdue(overdueAfter, lease);
    if (overdue.getAndSet(count) < count) {
      LOG.warn(
          "{} sagas of {} are older than {} or belong to a release that no longer runs; see listUnfinished",
          count,
          name,
          overdueAfter);
    }
  }

  private void purge() throws SQLException {
    List<Row> old = log.endedBefore(retention);
    if (old.isEmpty()) {
      return;
    }
    String delete = "DELETE FROM ashlar_sharding.barrier WHERE branch = ?";
    for (Row row : old) {
      for (Map.Entry<String, Step.Location> step : locations.entrySet()) {
        SagaCall call = callOf(row, step.getKey());
        try {
          step.getValue().transact(call, c -> Jdbc.update(c, delete, call.branch()));
        } catch (RuntimeException | SQLNonTransientException e) {
          LOG.debug(
              "Step {} of saga {} has no valid key, and so no row", step.getKey(), call.id(), e);
        }
      }
    }
    log.delete(old);
  }

  private Row existing(String id) throws SQLException {
    return log.find(id)
        .orElseThrow(() -> Errors.invalid(name + " has no saga " + id, SqlStates.NO_DATA));
  }

  /** Runs one step after another, until the saga ends, is stuck or has to wait. */
  private SagaStatus drive(Row first) throws SQLException {
    Row row = first;
    while (true) {
      Change next = attempt(row);
      Optional<Row> stored = log.update(row, next);
      if (stored.isEmpty()) {
        return existing(row.status().id()).status(); // Another instance has taken over.
      }
      boolean hasMoved = next.step() != row.step() || next.backward() != row.backward();
      row = stored.get();
      switch (next.state()) {
        case COMPLETED -> completed.increment();
        case COMPENSATED -> compensated.increment();
        case STUCK -> reportStuck(row.status());
        case RUNNING, COMPENSATING -> {
          if (hasMoved) {
            continue;
          }
        }
      }
      return row.status();
    }
  }

  /** Runs the next action or compensation, and returns what follows from its outcome. */
  private Change attempt(Row row) {
    Step step = steps.get(row.step());
    SagaCall call = callOf(row, step.branch());
    WaitingAction action =
        row.backward() ? Step.immediate(requireNonNull(step.compensation())) : step.action();
    try {
      if (!stepLimit.call(() -> action.run(call))) {
        return new Change(SagaState.RUNNING, row.step(), false, 0, row.failures(), step.interval());
      }
      return moveTo(row.step() + (row.backward() ? -1 : 1), row.backward(), row.failures());
    } catch (Exception | Error e) {
      LOG.debug("Step {} of saga {} has failed", step.name(), call.id(), e);
      String text = (step.name() + ": " + e).replace('\0', ' ');
      Failures failures =
          row.failuresWith(text.substring(0, Math.min(text.length(), MAX_FAILURE_LENGTH)));
      int attempts = row.attempts() + 1;
      boolean canCompensate = !row.backward() && step.compensation() != null;
      if (attempts < maxAttempts && (!canCompensate || isTransient(e))) {
        Duration wait = Duration.ofNanos(backoff.nanos(attempts, 0, ThreadLocalRandom.current()));
        return new Change(
            row.status().state(), row.step(), row.backward(), attempts, failures, wait);
      }
      return canCompensate
          ? moveTo(row.step(), true, failures)
          : new Change(
              SagaState.STUCK, row.step(), row.backward(), attempts, failures, Duration.ZERO);
    }
  }

  private boolean isTransient(Throwable failure) {
    try {
      return retryIf.test(failure);
    } catch (Exception | Error e) {
      LOG.warn("retryIf of {} has failed", name, e);
      return false;
    }
  }

  private Change moveTo(int step, boolean backward, Failures failures) {
    if (step < 0 || step == steps.size()) {
      SagaState end = backward ? SagaState.COMPENSATED : SagaState.COMPLETED;
      return new Change(end, step, backward, 0, failures, Duration.ZERO);
    }
    return new Change(
        backward ? SagaState.COMPENSATING : SagaState.RUNNING, step, backward, 0, failures, lease);
  }

  private static SagaCall callOf(Row row, String branch) {
    return new SagaCall(row.status().id(), row.status().payload(), row.run() + ":" + branch);
  }

  private void reportStuck(SagaStatus status) {
    stuck.increment();
    String cause =
        status.compensationFailure().isEmpty()
            ? status.failure()
            : status.compensationFailure() + ", while compensating for " + status.failure();
    LOG.error(
        "Saga {} of {} is stuck at {}. Fix the cause, and call resume.", status.id(), name, cause);
    try {
      onStuck.accept(status);
    } catch (Exception | Error e) {
      LOG.warn("onStuck of {} has failed", name, e);
    }
  }

  /** {@return the name} */
  public String name() {
    return name;
  }

  /** {@return a snapshot of this instance's statistics} */
  public SagaStats stats() {
    return new SagaStats(completed.sum(), compensated.sum(), stuck.sum(), overdue.get());
  }

  /**
   * Runs an action when this is closed, or immediately if it is already closed.
   *
   * @param action for example, the removal of meters
   */
  public void onClose(Runnable action) {
    recovery.lifeCycle.onClose(action);
  }

  /**
   * Stops the recovery, and waits for the sagas that it is running. Each of its four threads gets
   * up to five seconds, one after the other, so this can take 20 seconds. The pools stay open.
   */
  @Override
  public void close() {
    recovery.lifeCycle.close();
  }

  @Override
  public String toString() {
    return "Saga[" + name + ", " + steps.stream().map(Step::name).toList() + "]";
  }
}
