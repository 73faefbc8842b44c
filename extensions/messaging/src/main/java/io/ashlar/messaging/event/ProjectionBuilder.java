package io.ashlar.messaging.event;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.Watchdog;
import java.time.Duration;
import java.util.List;

/**
 * Builds a {@link Projection}. Not thread-safe.
 *
 * @param <E> the type of the events
 */
public final class ProjectionBuilder<E> {
  private final EventStore<E> store;
  private final String name;
  private final int version;
  private List<String> onCreate = List.of();
  private List<String> onTakeOver = List.of();
  private Duration pollInterval = Duration.ofMillis(100);
  private Duration timeout = Watchdog.DEFAULT_TIMEOUT;

  ProjectionBuilder(EventStore<E> store, String name, int version) {
    this.store = store;
    this.name = Checks.name("name", name);
    this.version = Checks.range("version", version, 1, Integer.MAX_VALUE);
  }

  /**
   * Sets the statements that run once, when this version first starts in any instance.
   *
   * @param statements usually {@code CREATE TABLE} for tables that only this version writes
   * @return this builder
   */
  public ProjectionBuilder<E> onCreate(String... statements) {
    this.onCreate = List.of(statements);
    return this;
  }

  /**
   * Sets the statements that run once, in the transaction in which this version has caught up and
   * stops the older ones. If they wait for a lock for more than 200 ms, the older version continues
   * and the takeover is retried.
   *
   * @param statements usually {@code CREATE OR REPLACE VIEW}, which points the readers at the new
   *     tables
   * @return this builder
   */
  public ProjectionBuilder<E> onTakeOver(String... statements) {
    this.onTakeOver = List.of(statements);
    return this;
  }

  /**
   * Sets how often a projection that has caught up looks for new events.
   *
   * @param interval at least 1 ms; 100 ms by default
   * @return this builder
   */
  public ProjectionBuilder<E> pollInterval(Duration interval) {
    this.pollInterval = Checks.time("pollInterval", interval);
    return this;
  }

  /**
   * Sets the time after which the handler is interrupted and its connection is aborted. The event
   * is then retried like any other that fails.
   *
   * @param timeout at least 1 ms; 5 minutes by default
   * @return this builder
   */
  public ProjectionBuilder<E> timeout(Duration timeout) {
    this.timeout = Checks.time("timeout", timeout);
    return this;
  }

  /**
   * Creates the projection and starts its thread.
   *
   * @param handler applies each event
   * @return the projection, which the caller closes
   * @throws MessagingException if the database cannot be reached, or a statement of {@link
   *     #onCreate} fails
   */
  public Projection build(EventHandler<E> handler) {
    var settings =
        new ProjectionSettings(name, version, onCreate, onTakeOver, pollInterval, timeout);
    Projector<E> projector = new Projector<>(store, settings, requireNonNull(handler, "handler"));
    projector.register();
    return Projection.start(projector);
  }
}
