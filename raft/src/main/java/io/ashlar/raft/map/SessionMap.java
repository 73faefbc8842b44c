package io.ashlar.raft.map;

import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.engine.Internals;
import io.ashlar.raft.engine.NodeRuntime;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The map and the locks of a member, with sessions that make retries harmless. Thread-safe. */
final class SessionMap implements ReplicatedMap {
  private static final long TICK_MILLIS = 1_000;

  /**
   * A longer interval counts as this one. The process was suspended then, and if the others were
   * too, no client could renew its session.
   */
  static final long MAX_TICK_MILLIS = 2 * TICK_MILLIS;

  private final RaftNode node;
  private final NodeRuntime runtime;
  private final LongSupplier ticker;
  private final MapStateMachine store;
  private final ScheduledThreadPoolExecutor timer;

  /** All open sessions, which are renewed at regular intervals. */
  private final Set<ClientSession> sessions = ConcurrentHashMap.newKeySet();

  /** The session of the map operations. */
  private final SharedSession changes = new SharedSession();

  /** The session of all locks. A change that fails ends its session, and must not end the locks. */
  private final SharedSession locks = new SharedSession();

  private volatile boolean closed;

  /** The leadership whose time is measured, and since when. Belong to the timer. */
  private long measuredToken;

  private long measuredSince;

  SessionMap(RaftNode node, MapStateMachine store) {
    this.node = node;
    this.store = store;
    this.runtime = Internals.get().runtimeOf(node);
    if (runtime.settings().stateMachine() instanceof MapStateMachine own && own != store) {
      throw new IllegalArgumentException(
          "store must be the state machine with which " + node.name() + " was built");
    }
    this.ticker = runtime.settings().ticker();
    timer =
        new ScheduledThreadPoolExecutor(
            1,
            work -> {
              Thread thread = new Thread(work, node.name() + "-map");
              thread.setDaemon(true);
              return thread;
            });
    timer.setRemoveOnCancelPolicy(true);
    Object unused =
        timer.scheduleWithFixedDelay(
            () -> tick(ticker.getAsLong()), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Replicates how much time has passed, if this member leads, and renews the sessions. */
  void tick(long now) {
    OptionalLong token = node.leadership().token();
    if (token.isPresent() && token.getAsLong() == measuredToken) {
      long millis = TimeUnit.NANOSECONDS.toMillis(now - measuredSince);
      measuredSince += TimeUnit.MILLISECONDS.toNanos(millis);
      Object unused = node.propose(Command.tick(Math.min(millis, MAX_TICK_MILLIS)).encode());
    } else {
      measuredToken = token.orElse(0);
      measuredSince = now;
    }
    sessions.removeIf(open -> open.ended().isDone());
    sessions.forEach(ClientSession::renew);
  }

  @Override
  public CompletableFuture<byte @Nullable []> getAsync(String key) {
    requireUnicode(key, "key");
    return read(key, ticker.getAsLong() + runtime.timeLeftNanos());
  }

  private CompletableFuture<byte @Nullable []> read(String key, long deadline) {
    return Deadline.at(deadline, ticker)
        .callAsync(() -> node.<byte @Nullable []>read(() -> copyOf(store.get(key))))
        .exceptionallyCompose(failure ->
            causeOf(failure) instanceof NoLeaderException
                    && deadline - ticker.getAsLong() > 2 * ClientSession.PAUSE_NANOS
                ? ClientSession.pause(timer).thenCompose(end -> read(key, deadline))
                : CompletableFuture.failedFuture(failure));
  }

  /** A caller that changed the replica's own array would make the replicas differ. */
  private static byte @Nullable [] copyOf(byte @Nullable [] value) {
    return value == null ? null : value.clone();
  }

  /** UTF-8 would turn an unpaired surrogate into a question mark, and two keys into one. */
  private static String requireUnicode(String text, String name) {
    if (Objects.requireNonNull(text, name)
        .codePoints()
        .anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
      throw new IllegalArgumentException(name + "=" + text + ", must have no unpaired surrogate");
    }
    return text;
  }

  private static Throwable causeOf(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  @Override
  public CompletableFuture<Boolean> putAsync(String key, byte[] value) {
    Objects.requireNonNull(value, "value");
    return change(Command.Operation.PUT, key, value, null);
  }

  @Override
  public CompletableFuture<Boolean> deleteAsync(String key) {
    return change(Command.Operation.DELETE, key, null, null);
  }

  @Override
  public CompletableFuture<Boolean> appendAsync(String key, byte[] value) {
    Objects.requireNonNull(value, "value");
    return change(Command.Operation.APPEND, key, value, null);
  }

  @Override
  public CompletableFuture<Boolean> compareAndSetAsync(
      String key, byte @Nullable [] expected, byte @Nullable [] value) {
    return change(Command.Operation.COMPARE_AND_SET, key, value, expected);
  }

  private CompletableFuture<Boolean> change(
      Command.Operation operation,
      String key,
      byte @Nullable [] value,
      byte @Nullable [] expected) {
    requireUnicode(key, "key");
    long left = runtime.timeLeftNanos();
    if (left <= 0) {
      return CompletableFuture.failedFuture(new DeadlineExceededException(node.name()));
    }
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    AtomicBoolean decided = new AtomicBoolean(); // by sending the change, or by giving it up
    Runnable expire =
        () ->
            result.completeExceptionally(
                decided.getAndSet(true)
                    ? new UnknownOutcomeException("no result in time; the change may take effect")
                    : noSession());
    Future<?> timeout;
    try {
      timeout = timer.schedule(expire, left, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(closedException());
    }
    Object unused =
        changes
            .get()
            .thenCompose(open ->
                decided.getAndSet(true)
                    ? CompletableFuture.<Result>failedFuture(noSession())
                    : open.send(operation, key, value, expected))
            .whenComplete((response, failure) -> {
              timeout.cancel(false);
              if (failure == null) {
                result.complete(response.isYes());
              } else {
                result.completeExceptionally(causeOf(failure));
              }
            });
    return result;
  }

  private NoLeaderException noSession() {
    return new NoLeaderException(
        node.name() + " has reached no leader in time; nothing was changed");
  }

  private IllegalStateException closedException() {
    return new IllegalStateException("the client of " + node.name() + " is closed");
  }

  @Override
  public byte @Nullable [] get(String key) {
    return await(() -> getAsync(key));
  }

  @Override
  public boolean put(String key, byte[] value) {
    return await(() -> putAsync(key, value));
  }

  @Override
  public boolean delete(String key) {
    return await(() -> deleteAsync(key));
  }

  @Override
  public boolean append(String key, byte[] value) {
    return await(() -> appendAsync(key, value));
  }

  @Override
  public boolean compareAndSet(String key, byte @Nullable [] expected, byte @Nullable [] value) {
    return await(() -> compareAndSetAsync(key, expected, value));
  }

  /** Makes a call and waits for it. The call ends at its deadline by itself. */
  private <T extends @Nullable Object> T await(Supplier<CompletableFuture<T>> call) {
    if (runtime.mustNotBlock()) {
      throw new IllegalStateException(
          "a blocking call in a thread that "
              + node.name()
              + " needs: use the asynchronous method");
    }
    try {
      return call.get().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }

  /** Returns the session of all locks of this client. */
  CompletableFuture<ClientSession> lockSession() {
    return locks.get();
  }

  private CompletableFuture<ClientSession> openSession() {
    if (closed) {
      return CompletableFuture.failedFuture(closedException());
    }
    return ClientSession.open(node, timer, ticker, runtime.settings().timeout().toNanos())
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                causeOf(failure) instanceof UnknownOutcomeException ? noSession() : failure))
        .thenApply(opened -> {
          sessions.add(opened);
          if (closed) {
            opened.close();
          }
          return opened;
        });
  }

  @Override
  public FencedLock lock(String name) {
    return new FencedLock(requireUnicode(name, "name"), this, node, store);
  }

  @Override
  public void close() {
    closed = true;
    sessions.forEach(ClientSession::close);
    timer.shutdown();
  }

  /** A session that is opened when it is needed, and again after it has ended. */
  private final class SharedSession {
    /** Guarded by this object. */
    private @Nullable CompletableFuture<ClientSession> newest;

    synchronized CompletableFuture<ClientSession> get() {
      CompletableFuture<ClientSession> present = newest;
      if (present == null
          || (present.isDone()
              && (present.isCompletedExceptionally() || present.join().ended().isDone()))) {
        present = openSession();
        newest = present;
      }
      return present;
    }
  }
}
