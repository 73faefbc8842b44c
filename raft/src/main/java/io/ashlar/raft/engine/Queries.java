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
 * <p>A member does not know the deadline of a client's query, and must not work for a caller that
 * has left. It therefore rejects such an <i>attempt</i> after a second without a read index, or
 * behind a second of other queries, and a client that still waits sends it again. The wait for
 * earlier commands does not count, because a new attempt would wait for the same commands and for
 * newer ones. Only this member's own timeout limits that wait.
 *
 * <p>Confined to the event loop, except for {@link #add} and {@link #rejectNew}.
 */
final class Queries {
  private static final int MAX_WAITING = 100_000;
  private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final RaftCore core;
  private final Applier applier;
  private final Timeouts timeouts;
  private final RaftSettings settings;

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

  /** The total time for which queries have run. Written by the state machine thread. */
  private volatile long queryNanos;

  private final class Confirmed implements Applier.Task {
    final long index;
    final List<Query<?>> queries;
    private final long queryNanosAtConfirmation = queryNanos;

    Confirmed(long index, List<Query<?>> queries) {
      this.index = index;
      this.queries = queries;
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    public void run() {
      long start = settings.ticker().getAsLong();
      for (Query<?> query : queries) {
        if (query.isAttempt && queryNanos - queryNanosAtConfirmation > ATTEMPT_NANOS) {
          query.reject("too many queries are waiting for the state machine");
        } else {
          query.run();
        }
        long end = settings.ticker().getAsLong();
        queryNanos += end - start;
        start = end;
      }
    }

    @Override
    public void reject(String reason) {
      queries.forEach(query -> query.reject(reason));
    }
  }

  private final class Query<T> implements Timeouts.Call {
    final CompletableFuture<T> result = new CompletableFuture<>();
    final boolean isAttempt;
    private final Supplier<T> query;
    private long timeoutNanos;

    /** Whether this is an attempt that has its read index, and is still on its first timeout. */
    private boolean keepsItsPlace;

    Query(Supplier<T> query, long timeoutNanos, boolean isAttempt) {
      this.query = query;
      this.timeoutNanos = timeoutNanos;
      this.isAttempt = isAttempt;
    }

    @Override
    public long timeoutNanos() {
      return timeoutNanos;
    }

    @Override
    public boolean isDone() {
      return result.isDone();
    }

    void onConfirmed() {
      keepsItsPlace = isAttempt;
    }

    /** Fails the read in the event loop, because its caller may be blocking the callback thread. */
    @Override
    public Runnable expire(String situation) {
      if (keepsItsPlace) {
        keepsItsPlace = false;
        timeoutNanos = settings.timeout().toNanos();
        timeouts.add(this);
      } else {
        long millis = TimeUnit.NANOSECONDS.toMillis(timeoutNanos);
        reject("the read has not completed within " + millis + " ms: " + situation);
      }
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

  Queries(RaftCore core, Applier applier, Timeouts timeouts, RaftSettings settings) {
    this.core = core;
    this.timeouts = timeouts;
    this.applier = applier;
    this.settings = settings;
  }

  /** Adds a local caller's query. Called by any thread. */
  <T> CompletableFuture<T> add(Supplier<T> query, long timeoutNanos) {
    return enqueue(new Query<>(query, timeoutNanos, /* isAttempt= */ false));
  }

  /** Adds an attempt of a client, which sends it again if it fails. */
  <T> CompletableFuture<T> addAttempt(Supplier<T> query) {
    return enqueue(new Query<>(query, ATTEMPT_NANOS, /* isAttempt= */ true));
  }

  private <T> CompletableFuture<T> enqueue(Query<T> query) {
    added.add(query);
    return query.result;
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
      queries.forEach(Query::onConfirmed);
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
