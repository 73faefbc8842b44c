package io.ashlar.messaging.event;

import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.CloseActions;
import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;

/**
 * A read model that follows all events of a store.
 *
 * <p>Its position commits in the same transaction as its data, so each event is applied exactly
 * once. Any number of instances can run it; a row lock lets one work at a time. An event that fails
 * stops the projection and is retried with backoff, because skipping it would make the model wrong.
 * All events before it are applied.
 *
 * <p>A changed projection gets a higher version and new tables. It is built from the first event
 * while the old version keeps serving. When it has caught up, one transaction switches the readers
 * and stops the old version, so readers never see the model go back in time.
 *
 * <p>Thread-safe. Its threads keep the JVM alive until {@link #close}.
 */
public final class Projection implements AutoCloseable {
  private static final Duration SHUTDOWN = Duration.ofSeconds(30);
  private static final Duration AWAIT_INTERVAL = Duration.ofMillis(5);

  private final CloseActions closeActions = new CloseActions();
  private final Projector<?> projector;
  private final Loop loop;

  private Projection(Projector<?> projector) {
    this.projector = projector;
    this.loop = new Loop("projection " + projector, projector);
  }

  static Projection start(Projector<?> projector) {
    Projection projection = new Projection(projector);
    projection.loop.start();
    projector.watchdog().loop().start();
    return projection;
  }

  /**
   * Waits until the read model is live and contains all events that were committed before this
   * call. A request that must read its own writes calls this first.
   *
   * @param maxWait the maximum wait; a shorter {@link Deadline} shortens it
   * @return false if that took too long
   */
  public boolean awaitCaughtUp(Duration maxWait) {
    Checks.open(isClosed(), this);
    Deadline deadline = Waits.within(maxWait);
    long target = projector.numberAll();
    while (!projector.isLiveAt(target)) {
      if (deadline.hasPassed()) {
        return false;
      }
      loop.wake();
      Waits.sleep(AWAIT_INTERVAL.toNanos());
    }
    return true;
  }

  /** {@return the state, position and lag of this version; queries the database} */
  public ProjectionStatus status() {
    return projector.status();
  }

  /** {@return the name in logs and meters: store, projection and version, separated by slashes} */
  public String name() {
    return projector.toString();
  }

  /**
   * Registers an action that runs at the end of {@link #close}, or immediately if this object is
   * already closed.
   *
   * @param action for example one that removes meters
   */
  public void onClose(Runnable action) {
    closeActions.add(action);
  }

  /** {@return whether {@link #close} was called} */
  public boolean isClosed() {
    return loop.isStopped();
  }

  /** {@return a diagnosis for an operator: the position and any failure; never throws} */
  public String describe() {
    StringJoiner lines = new StringJoiner("\n");
    lines.add(Failures.orUnknown(toString(), this::describeStatus));
    projector.watchdog().describe().forEach(lines::add);
    return lines.toString();
  }

  private String describeStatus() {
    ProjectionStatus status = status();
    return status
        + "\n"
        + (status.state() == ProjectionStatus.State.SUPERSEDED
            ? "it has stopped, because a higher version has taken over. To go back, run its code under a still higher version"
            : loop.failureLog());
  }

  /** Stops the thread, and waits up to 30 seconds for its transaction. Idempotent. */
  @Override
  public void close() {
    Loop.stop(List.of(loop, projector.watchdog().loop()), SHUTDOWN, projector.watchdog()::abortAll);
    closeActions.run();
  }

  @Override
  public String toString() {
    return "Projection[" + projector + "]";
  }
}
