package io.ashlar.raft.engine;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.client.Timeouts;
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
 * <p>The core obtains the index up to which a read must see the log (thesis, section 6.4). All
 * queries of an iteration share one request. They run once that entry is applied here.
 *
 * <p>Confined to the event loop, except for {@link #add} and {@link #rejectNew}.
 */
final class Queries {
  private static final int MAX_WAITING = 100_000;

  private final RaftCore core;
  private final Applier applier;
  private final Timeouts timeouts;

  /** The queries that the event loop has not seen yet. Any thread adds to this queue. */
  private final Queue<Query<?>> added = new ConcurrentLinkedQueue<>();

  /** The queries that wait for a leader. */
  private final List<Query<?>> waiting = new ArrayList<>();

  /**
   * The queries that wait for their read index, by the ticket (a request number) that was passed to
   * {@link RaftCore#readIndex}.
   */
  private final Map<Long, List<Query<?>>> awaitingIndex = new HashMap<>();

  /**
   * The queries that have their read index, and wait until that entry is handed to the state
   * machine.
   */
  private final Queue<Confirmed> confirmed = new ArrayDeque<>();

  private long lastTicket;

  private record Confirmed(long index, List<Query<?>> queries) implements Applier.Task {
    @Override
    public void run() {
      queries.forEach(Query::run);
    }

    @Override
    public void reject(String reason) {
      queries.forEach(query -> query.reject(reason));
    }
  }

  private record Query<T>(Supplier<T> query, long timeoutNanos, CompletableFuture<T> result)
      implements Timeouts.Call {
    @Override
    public boolean isDone() {
      return result.isDone();
    }

    /** Fails the read in the event loop, because its caller may be blocking the callback thread. */
    @Override
    public Runnable expire(String situation) {
      long millis = TimeUnit.NANOSECONDS.toMillis(timeoutNanos);
      reject("the read has not completed within " + millis + " ms: " + situation);
      return () -> {};
    }

    void run() {
      try {
        if (!result.isDone()) {
          result.complete(query.get());
        }
      } catch (Throwable e) {
        result.completeExceptionally(e);
      }
    }

    void reject(String reason) {
      result.completeExceptionally(new NoLeaderException(reason));
    }
  }

  Queries(RaftCore core, Applier applier, Timeouts timeouts) {
    this.core = core;
    this.timeouts = timeouts;
    this.applier = applier;
  }

  /** Adds a query. Called by any thread. */
  <T> CompletableFuture<T> add(Supplier<T> query, long timeoutNanos) {
    Query<T> next = new Query<>(query, timeoutNanos, new CompletableFuture<>());
    added.add(next);
    return next.result();
  }

  /** Rejects all new queries. Called by any thread, once this member has stopped. */
  void rejectNew(String reason) {
    for (Query<?> next = added.poll(); next != null; next = added.poll()) {
      next.reject(reason);
    }
  }

  /** Requests the index for the new queries. */
  void submitNew() {
    if (!added.isEmpty()) {
      List<Query<?>> queries = new ArrayList<>();
      for (Query<?> next = added.poll(); next != null; next = added.poll()) {
        timeouts.add(next);
        queries.add(next);
      }
      requestReadIndex(queries);
    }
  }

  private void requestReadIndex(List<Query<?>> queries) {
    awaitingIndex.put(++lastTicket, queries);
    core.readIndex(lastTicket);
  }

  /** Retries the queries that no leader has confirmed. Called at each tick. */
  void retry() {
    if (core.leader() != NO_MEMBER && !waiting.isEmpty()) {
      requestReadIndex(new ArrayList<>(waiting));
      waiting.clear();
    }
  }

  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** Releases the queries that have timed out. */
  void sweep() {
    waiting.removeIf(Query::isDone);
    confirmed.removeIf(batch -> batch.queries.stream().allMatch(Query::isDone));
  }

  void onReadIndex(ReadReady response) {
    List<Query<?>> queries = awaitingIndex.remove(response.ticket());
    if (queries == null) {
      return;
    } else if (response.isConfirmed()) {
      confirmed.add(new Confirmed(response.index(), queries));
    } else if (waiting.size() < MAX_WAITING) {
      queries.stream().filter(query -> !query.isDone()).forEach(waiting::add);
    } else {
      applier.respond(
          () -> queries.forEach(query -> query.reject("too many reads are waiting for a leader")));
    }
  }

  /**
   * Runs the queries that need no entry after the given one, which has been handed to the state
   * machine.
   */
  void runUpTo(long handedOut) {
    for (Iterator<Confirmed> all = confirmed.iterator(); all.hasNext(); ) {
      Confirmed next = all.next();
      if (next.index <= handedOut) {
        all.remove();
        applier.execute(next);
      }
    }
  }

  /** Rejects all queries, because this member has stopped. */
  void stop(String reason) {
    rejectNew(reason);
    List<Query<?>> all = new ArrayList<>(waiting);
    awaitingIndex.values().forEach(all::addAll);
    confirmed.forEach(batch -> all.addAll(batch.queries));
    waiting.clear();
    awaitingIndex.clear();
    confirmed.clear();
    all.forEach(query -> query.reject(reason));
  }
}
