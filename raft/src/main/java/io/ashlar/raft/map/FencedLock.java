package io.ashlar.raft.map;

import io.ashlar.raft.RaftNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;

/**
 * A lock that one thread among all processes of the cluster holds.
 *
 * <pre>{@code
 * try (FencedLock.Hold hold = client.lock("report").acquire().join()) {
 *   report.use(hold.token(), text -> text.append("done"));
 * }
 * }</pre>
 *
 * <p>Those that wait get the lock in the order in which they have asked. A holder that cannot renew
 * its lease for ten seconds loses the lock, so that the failure of a process does not block the
 * others. It may not notice that in time, for example during a long garbage collection. Therefore
 * each hold has a fencing token, greater than those of all earlier ones, and the resource that the
 * lock protects must reject smaller tokens, as {@link io.ashlar.raft.FencedResource} does.
 *
 * <p>All locks of a client share one lease, so a thousand waiting requests cost no more than one.
 *
 * <p>Thread-safe. Not reentrant: each {@link #acquire} waits for all earlier ones.
 */
public final class FencedLock {
  private final String name;
  private final SessionMap client;
  private final RaftNode node;
  private final MapStateMachine store;

  FencedLock(String name, SessionMap client, RaftNode node, MapStateMachine store) {
    this.name = name;
    this.client = client;
    this.node = node;
    this.store = store;
  }

  /**
   * Waits in line for the lock.
   *
   * @return the hold, which must be closed. Fails like a change of the map, see {@link
   *     ReplicatedMap}. If the caller completes or cancels this future, for example by {@link
   *     CompletableFuture#orTimeout}, it leaves the line
   */
  public CompletableFuture<Hold> acquire() {
    CompletableFuture<Hold> granted = new CompletableFuture<>();
    Object unused =
        client
            .lockSession()
            .whenComplete((session, failure) -> {
              if (failure == null) {
                acquire(session, granted);
              } else {
                granted.completeExceptionally(failure);
              }
            });
    return granted;
  }

  private void acquire(ClientSession session, CompletableFuture<Hold> granted) {
    long request = session.nextSequence();
    LongConsumer grant =
        token -> {
          if (token != 0) {
            granted.complete(new Hold(session, token, () -> release(session, request)));
          }
        };
    // Runs in the thread of the state machine, after each change of a lock.
    Runnable check = () -> grant.accept(store.token(name, session.id(), request));
    store.addLockListener(check);
    CompletableFuture<Result> response =
        session.send(request, Command.Operation.LOCK, name, null, null);
    Object unusedResponse =
        response.whenComplete((result, failure) -> {
          if (failure == null) {
            grant.accept(result.number());
          } else {
            granted.completeExceptionally(failure);
          }
        });
    Object unusedEnd =
        granted.whenComplete((hold, failure) -> {
          store.removeLockListener(check);
          if (hold == null) {
            // The caller does not wait any more. A request that arrived later would stay in line.
            Object unused = response.whenComplete((result, lost) -> release(session, request));
          }
        });
    // A stage of ended() alone would stay in memory for as long as the session. This one does not.
    Object unusedExpiry =
        CompletableFuture.anyOf(granted, session.ended())
            .whenComplete((first, failure) -> {
              if (!granted.isDone()) {
                granted.completeExceptionally(
                    new SessionExpiredException("the lease ended while waiting for " + name));
              }
            });
  }

  /** Leaves the line, or gives the lock to the next in it. Does not wait for that. */
  private void release(ClientSession session, long request) {
    if (session.ended().isDone()) {
      session.close(); // otherwise its locks would not be free before it expires
    } else {
      Object unused = session.send(Command.Operation.UNLOCK, name, Command.valueOf(request), null);
    }
  }

  @Override
  public String toString() {
    return "FencedLock[" + name + ", " + node.name() + "]";
  }

  /** The time during which the lock is held. Thread-safe. */
  public static final class Hold implements AutoCloseable {
    private final ClientSession session;
    private final long token;
    private final Runnable release;
    private final AtomicBoolean closed = new AtomicBoolean();

    private Hold(ClientSession session, long token, Runnable release) {
      this.session = session;
      this.token = token;
      this.release = release;
    }

    /**
     * Returns the fencing token.
     *
     * @return greater than the tokens of all earlier holds of any lock
     */
    public long token() {
      return token;
    }

    /**
     * Returns whether the lock is certainly still held. Between this call and the use of a resource
     * any amount of time can pass, so it does not replace the token.
     *
     * @return false after the end of the lease, or if it could not be renewed for as long
     */
    public boolean isHeld() {
      return !closed.get() && session.isAlive();
    }

    /** Gives the lock to the next in line. Does not wait for that. Idempotent. */
    @Override
    public void close() {
      if (!closed.getAndSet(true)) {
        release.run();
      }
    }
  }
}
