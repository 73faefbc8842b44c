package io.ashlar.raft.engine;

import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.ReadReady;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Linearizable reads of the state machine.
 *
 * <p>The core asks the leader, and the leader a majority, up to which entry a read must see the log
 * (thesis, section 6.4). All queries of a turn share one question. They run once that entry is
 * applied here.
 *
 * <p>Confined to the event loop, except for {@link #add} and {@link #rejectNew}.
 */
final class Queries {
  private final Applier applier;
  private final Timeouts timeouts;

  /** New ones, from any thread. */
  private final Queue<Query<?>> added = new ConcurrentLinkedQueue<>();

  /** Those that wait for the leader, by the number of the question. */
  private final Map<Long, List<Query<?>>> asked = new HashMap<>();

  /** Those that wait until an entry is on its way to the state machine. */
  private final Queue<Confirmed> confirmed = new ArrayDeque<>();

  private long lastTicket;

  private record Confirmed(long index, List<Query<?>> queries) implements Applier.Task {
    @Override
    public void run() {
      queries.forEach(Query::run);
    }

    @Override
    public void reject(String reason) {
      NoLeaderException cause = new NoLeaderException(reason);
      queries.forEach(query -> query.reject(cause));
    }
  }

  private record Query<T>(Supplier<T> query, long timeoutNanos, CompletableFuture<T> result)
      implements Timeouts.Call {
    @Override
    public boolean isDone() {
      return result.isDone();
    }

    @Override
    public void expire() {
      long millis = TimeUnit.NANOSECONDS.toMillis(timeoutNanos);
      reject(new NoLeaderException("the read has not completed within " + millis + " ms"));
    }

    void run() {
      try {
        result.complete(query.get());
      } catch (Throwable e) {
        result.completeExceptionally(e);
      }
    }

    void reject(RuntimeException cause) {
      result.completeExceptionally(cause);
    }
  }

  Queries(Applier applier, Timeouts timeouts) {
    this.timeouts = timeouts;
    this.applier = applier;
  }

  /** Adds a query. Called by any thread. */
  <T> CompletableFuture<T> add(Supplier<T> query, long timeoutNanos) {
    Query<T> next = new Query<>(query, timeoutNanos, new CompletableFuture<>());
    added.add(next);
    return next.result();
  }

  /** Rejects all new ones. Called by any thread, once this member has stopped. */
  void rejectNew(String reason) {
    for (Query<?> next = added.poll(); next != null; next = added.poll()) {
      next.reject(new NoLeaderException(reason));
    }
  }

  /** Rejects the new ones, because this member does not take part yet. */
  void rejectNewUntilJoined(String reason) {
    reject(takeNew(), reason);
  }

  /** Rejects in the thread of the state machine: a caller may try again in the same moment. */
  private void reject(List<Query<?>> queries, String reason) {
    if (!queries.isEmpty()) {
      NoLeaderException cause = new NoLeaderException(reason);
      applier.respond(() -> queries.forEach(query -> query.reject(cause)));
    }
  }

  private List<Query<?>> takeNew() {
    List<Query<?>> queries = new ArrayList<>();
    for (Query<?> next = added.poll(); next != null; next = added.poll()) {
      queries.add(next);
    }
    return queries;
  }

  /** Asks from where on the new ones may run. */
  void ask(RaftCore core) {
    List<Query<?>> queries = takeNew();
    if (!queries.isEmpty()) {
      queries.forEach(timeouts::add);
      lastTicket++;
      asked.put(lastTicket, queries);
      core.readIndex(lastTicket);
    }
  }

  /**
   * A question was answered.
   *
   * @param handedOut the last entry that the state machine was given
   */
  void answered(ReadReady response, long handedOut, String name) {
    List<Query<?>> queries = asked.remove(response.ticket());
    if (queries == null) {
      return;
    } else if (response.index() == ReadReady.REJECTED) {
      reject(queries, name + " reaches no leader");
    } else {
      confirmed.add(new Confirmed(response.index(), queries));
      runUpTo(handedOut);
    }
  }

  /** Runs the queries that need no entry after the given one, which is with the state machine. */
  void runUpTo(long handedOut) {
    for (Iterator<Confirmed> all = confirmed.iterator(); all.hasNext(); ) {
      Confirmed next = all.next();
      if (next.index <= handedOut) {
        all.remove();
        applier.execute(next);
      }
    }
  }

  /** Rejects all, because this member has stopped. */
  void rejectAll(String reason) {
    rejectNew(reason);
    List<Query<?>> all = new ArrayList<>();
    asked.values().forEach(all::addAll);
    confirmed.forEach(waiting -> all.addAll(waiting.queries));
    asked.clear();
    confirmed.clear();
    all.forEach(query -> query.reject(new NoLeaderException(reason)));
  }
}
