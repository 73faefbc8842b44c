package io.ashlar.raft.map;

import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.RaftNode;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One session, as its client sees it. Sends a command again until it is answered, which the session
 * makes harmless.
 *
 * <p>Thread-safe.
 */
final class ClientSession {
  static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final RaftNode node;
  private final ScheduledExecutorService timer;
  private final LongSupplier ticker;
  private final long patienceNanos;
  private final long id;

  /** The numbers of commands that wait for a result. Guarded by itself. */
  private final TreeSet<Long> open = new TreeSet<>();

  /** Guarded by {@link #open}. */
  private long lastSequence;

  /** When the last command was sent that has renewed the session. Written under {@link #open}. */
  private volatile long renewedAt;

  /** Whether a renewal has no response yet. */
  private final AtomicBoolean renewing = new AtomicBoolean();

  /** Whether the cluster was told that the session has ended. */
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Completed when the session has ended for its client. */
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  private ClientSession(
      RaftNode node,
      ScheduledExecutorService timer,
      LongSupplier ticker,
      long patienceNanos,
      long id,
      long openedAt) {
    this.node = node;
    this.timer = timer;
    this.ticker = ticker;
    this.patienceNanos = patienceNanos;
    this.id = id;
    this.renewedAt = openedAt;
  }

  /**
   * Opens a session. If a response is lost, a session without a client remains until it expires.
   */
  static CompletableFuture<ClientSession> open(
      RaftNode node, ScheduledExecutorService timer, LongSupplier ticker, long patienceNanos) {
    long begin = ticker.getAsLong();
    Attempts attempts = new Attempts(node, timer, ticker, begin + patienceNanos);
    return attempts
        .send(Command.open().encode())
        .thenApply(result ->
            new ClientSession(node, timer, ticker, patienceNanos, result.number(), begin));
  }

  long id() {
    return id;
  }

  /**
   * Returns whether the session certainly still exists. Replicated time does not run faster than
   * the clock, except that a former leader can count its last moments although the next one has
   * begun to. So a session lives at least for one lease, less one such moment, after it was
   * renewed.
   */
  boolean isAlive() {
    long lease =
        TimeUnit.MILLISECONDS.toNanos(MapStateMachine.LEASE_MILLIS - SessionMap.MAX_TICK_MILLIS);
    return !ended.isDone() && ticker.getAsLong() - renewedAt < lease;
  }

  /** Returns a future that is completed when the session has ended for its client. */
  CompletableFuture<Boolean> ended() {
    return ended;
  }

  /**
   * Keeps the session open. Does nothing while the last renewal has no response: without a leader,
   * thousands of waiting clients would otherwise send more and more of them.
   */
  void renew() {
    if (!renewing.getAndSet(true)) {
      Object unused =
          send(Command.Operation.RENEW, "", null, null)
              .whenComplete((result, failure) -> renewing.set(false));
    }
  }

  /** Returns the number of the next command, which must be sent then. */
  long nextSequence() {
    synchronized (open) {
      lastSequence++;
      open.add(lastSequence);
      return lastSequence;
    }
  }

  /** Sends a command until it is answered. */
  CompletableFuture<Result> send(
      Command.Operation operation,
      String key,
      byte @Nullable [] value,
      byte @Nullable [] expected) {
    return send(nextSequence(), operation, key, value, expected);
  }

  /** Sends a command with a number from {@link #nextSequence}. */
  CompletableFuture<Result> send(
      long sequence,
      Command.Operation operation,
      String key,
      byte @Nullable [] value,
      byte @Nullable [] expected) {
    long firstOpen;
    synchronized (open) {
      firstOpen = open.first();
    }
    long begin = ticker.getAsLong();
    Command command = new Command(operation, id, sequence, firstOpen, key, value, expected);
    return new Attempts(node, timer, ticker, begin + patienceNanos)
        .send(command.encode())
        .whenComplete((result, failure) -> {
          if (failure != null && failure.getCause() instanceof IllegalArgumentException) {
            forget(sequence); // too long, and so never sent
          } else if (failure != null || result.status() == Result.Status.EXPIRED) {
            // After a failure an attempt can still arrive. No other command must get its number.
            ended.complete(true);
          } else {
            answered(sequence, begin);
          }
        })
        .thenApply(result -> {
          if (result.status() == Result.Status.EXPIRED) {
            throw new SessionExpiredException(
                "the session " + id + " of " + node.name() + " has expired");
          }
          return result;
        });
  }

  private void forget(long sequence) {
    synchronized (open) {
      open.remove(sequence);
    }
  }

  private void answered(long sequence, long sentAt) {
    forget(sequence);
    synchronized (open) {
      if (sentAt - renewedAt > 0) {
        renewedAt = sentAt;
      }
    }
  }

  /** Ends the session and gives back its locks. Does not wait for that. Idempotent. */
  void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    ended.complete(true);
    Command command = new Command(Command.Operation.CLOSE, id, 0, 0, "", null, null);
    Object unused =
        new Attempts(node, timer, ticker, ticker.getAsLong() + patienceNanos)
            .send(command.encode());
  }

  /** Proposes a command again and again, until it is committed or a deadline has passed. */
  private record Attempts(
      RaftNode node, ScheduledExecutorService timer, LongSupplier ticker, long deadline) {
    CompletableFuture<Result> send(byte[] command) {
      return node.propose(command)
          .thenCompose(result -> {
            if (result instanceof ProposalResult.Committed committed) {
              return CompletableFuture.completedFuture(Result.decode(committed.result()));
            } else if (ticker.getAsLong() - deadline > 0) {
              return CompletableFuture.failedFuture(
                  new UnknownOutcomeException(
                      "no response in time, the command may be executed: " + result));
            }
            return pause(timer).thenCompose(end -> send(command));
          });
    }
  }

  /**
   * Waits before the next attempt.
   *
   * @return fails if the client was closed
   */
  static CompletableFuture<Boolean> pause(ScheduledExecutorService timer) {
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    try {
      Object unused = timer.schedule(() -> end.complete(true), PAUSE_NANOS, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      end.completeExceptionally(new IllegalStateException("the client was closed", e));
    }
    return end;
  }
}
