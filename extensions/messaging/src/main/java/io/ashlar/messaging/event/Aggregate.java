package io.ashlar.messaging.event;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.engine.Checks;
import java.sql.Connection;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The write side of event sourcing. It rebuilds a stream's state from its events, passes that state
 * to a command, and appends the events that the command returns. Immutable.
 *
 * @param <S> the type of the state
 * @param <E> the type of the events
 */
public final class Aggregate<S, E> {
  private final EventStore<E> store;
  private final S initial;
  private final BiFunction<S, ? super E, S> evolve;
  private final @Nullable Snapshots<S> snapshots;
  private final int maxAttempts;

  Aggregate(
      EventStore<E> store,
      S initial,
      BiFunction<S, ? super E, S> evolve,
      @Nullable Snapshots<S> snapshots,
      int maxAttempts) {
    this.store = store;
    this.initial = initial;
    this.evolve = evolve;
    this.snapshots = snapshots;
    this.maxAttempts = maxAttempts;
  }

  /**
   * Returns an aggregate whose {@link #update} saves the state at intervals, so that loading
   * replays only the events since.
   *
   * @param kind names the snapshot format, such as {@code order-1}. Choose a new name when the
   *     state's class or the meaning of an event changes, so that old snapshots are ignored
   * @param type the class of the state. A state is saved only if it equals its deserialized copy
   * @param interval the number of events between snapshots, at least 1
   * @return the new aggregate
   */
  public Aggregate<S, E> withSnapshots(String kind, Class<S> type, int interval) {
    Checks.range("interval", interval, 1, Integer.MAX_VALUE);
    return new Aggregate<>(
        store,
        initial,
        evolve,
        new Snapshots<>(store, Checks.name("kind", kind), requireNonNull(type, "type"), interval),
        maxAttempts);
  }

  /**
   * {@return an aggregate whose {@link #update} resolves a conflict itself: it loads the new state
   * and runs the command again, in the same transaction} The command must therefore have no side
   * effects. This needs the isolation level read committed; at a higher one, PostgreSQL aborts the
   * transaction instead.
   *
   * @param attempts at least 1; 1 by default
   */
  public Aggregate<S, E> withMaxAttempts(int attempts) {
    Checks.range("maxAttempts", attempts, 1, Integer.MAX_VALUE);
    return new Aggregate<>(store, initial, evolve, snapshots, attempts);
  }

  /**
   * Returns the current state of a stream.
   *
   * @param connection the caller's connection
   * @param stream the stream
   * @return the state; the initial one with version 0 if the stream does not exist
   */
  public Versioned<S> load(Connection connection, String stream) {
    Optional<Versioned<S>> snapshot =
        snapshots == null
            ? Optional.empty()
            : snapshots.load(connection, Checks.id("stream", stream));
    return replay(connection, stream, snapshot.orElse(new Versioned<>(initial, 0)), Instant.MAX);
  }

  /**
   * {@return the state that a stream had at a time}
   *
   * @param connection the caller's connection
   * @param stream the stream
   * @param time inclusive; the replay ends before the first later event
   */
  public Versioned<S> loadAt(Connection connection, String stream, Instant time) {
    return replay(connection, stream, new Versioned<>(initial, 0), requireNonNull(time, "time"));
  }

  private Versioned<S> replay(
      Connection connection, String stream, Versioned<S> start, Instant until) {
    AtomicReference<Versioned<S>> state = new AtomicReference<>(start);
    store.scan(
        connection,
        stream,
        start.version(),
        recorded -> {
          boolean isIncluded = !recorded.recordedAt().isAfter(until);
          if (isIncluded) {
            state.set(after(requireNonNull(state.get()), recorded.event()));
          }
          return isIncluded;
        });
    return requireNonNull(state.get());
  }

  private Versioned<S> after(Versioned<S> before, E event) {
    return new Versioned<>(
        requireNonNull(evolve.apply(before.state(), event), "evolve returned null"),
        before.version() + 1);
  }

  /**
   * Runs a command: loads the state, lets the command decide, and appends its events at the loaded
   * version.
   *
   * @param connection the caller's transaction
   * @param stream the stream
   * @param command returns the new events, or throws to reject the request
   * @return the state after the new events
   * @throws VersionConflictException if another writer was faster in {@linkplain #withMaxAttempts
   *     each attempt}; nothing was appended
   */
  public Versioned<S> update(
      Connection connection,
      String stream,
      Function<? super S, ? extends List<? extends E>> command) {
    for (int attempt = 1; ; attempt++) {
      Versioned<S> before = load(connection, stream);
      List<? extends E> events =
          requireNonNull(command.apply(before.state()), "the command returned null");
      Versioned<S> state = before;
      for (E event : events) {
        state = after(state, event); // First, so that an event that fails here is not stored.
      }
      try {
        store.append(connection, stream, before.version(), events);
      } catch (VersionConflictException e) {
        if (attempt == maxAttempts) {
          throw e;
        }
        continue;
      }
      if (snapshots != null) {
        snapshots.saveIfDue(connection, stream, before.version(), state);
      }
      return state;
    }
  }
}
