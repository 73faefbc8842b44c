package io.ashlar.raft.client;

import io.ashlar.raft.wire.Change;
import io.ashlar.raft.wire.Request;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.concurrent.Blocking;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries requests over a {@link Route} until their deadlines.
 *
 * <p>Its futures complete in the event loop, so the application gets them through {@link #deliver}
 * or {@link #await}. Thread-safe, except where a method says otherwise.
 */
public final class Caller {
  /**
   * The maximum size of all asynchronous calls that are not complete. Blocking calls do not count,
   * because their threads are their own back pressure: each has one request, and waits for it.
   */
  private static final long MAX_QUEUED_BYTES = 64L << 20;

  /** Set while its thread submits the requests of a blocking call. */
  private static final ThreadLocal<@Nullable Boolean> IS_AWAITED = new ThreadLocal<>();

  private static final long RETRY_DELAY_MILLIS = 20;

  /** An upper bound for the time that a member holds a long poll before it responds. */
  static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** The minimum timeout of an administrative operation that has no {@link Deadline}. */
  private static final long ADMIN_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Keeps the difference between two deadlines from overflowing. */
  private static final long MAX_TIMEOUT_NANOS = Long.MAX_VALUE / 2;

  /** Returns the caller of a {@code RaftClient}. Set when that class is initialized. */
  private static volatile @Nullable Function<Object, Caller> accessor;

  /**
   * The settings of a caller.
   *
   * @param name the client's name in exception messages
   * @param maxBytes the maximum size of a request
   */
  public record Settings(
      String name,
      ScheduledExecutorService loop,
      LongSupplier ticker,
      Executor callbacks,
      long timeoutNanos,
      int maxBytes) {}

  private final Settings settings;
  private final Route route;
  private final Queue<ClientCall> added = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private volatile boolean isClosing;
  private volatile @Nullable String closeReason;
  private final Signal closed = new Signal();

  /** Written by the event loop. */
  private volatile int generation;

  // The following are confined to the event loop.
  private final Timeouts timeouts;
  private final Session session;

  /** Idempotent requests that wait for an attempt, by their kind. */
  private final Map<Request.Kind, Deque<ClientCall>> waiting = new EnumMap<>(Request.Kind.class);

  private final Set<ClientCall> inFlight = new LinkedHashSet<>();
  private long inFlightBytes;
  private boolean isPaused;
  private boolean isDrained;

  /** Creates a caller without calls. */
  public Caller(Settings settings, Route route, Supplier<String> situation) {
    this.settings = settings;
    this.route = route;
    this.timeouts = new Timeouts(settings.loop, settings.ticker, Runnable::run, situation);
    this.session = new Session(route, settings.ticker, settings.maxBytes, this::pause);
  }

  /** Gives the replicated map access to the caller of a client, without a public method. */
  public static void install(Function<Object, Caller> function) {
    accessor = function;
  }

  /** Returns the caller of a {@code RaftClient}. */
  public static Caller of(Object client) {
    return Objects.requireNonNull(accessor).apply(client);
  }

  /** Returns the settings. */
  public Settings settings() {
    return settings;
  }

  /** Returns the signal that fires when this caller has ended. */
  public Signal closed() {
    return closed;
  }

  /** Returns how often the group was replaced. Leases and revisions belong to one generation. */
  public int generation() {
    return generation;
  }

  /**
   * Forgets the session and fails its commands, because a new group has replaced the old one and
   * reuses its ids. Called in the event loop.
   */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
  public void beginGeneration() {
    generation++;
    admit();
    session.reset();
  }

  /** Returns an explanation if the seeds disagree about the group, or if the group was replaced. */
  public Optional<String> conflict() {
    return route.conflict();
  }

  /** Describes the group. */
  public String describe() {
    return route.describe();
  }

  /** Returns how long a call that begins now may take. */
  public long timeLeftNanos() {
    Deadline deadline = Deadline.current();
    return Math.min(
        settings.timeoutNanos, deadline == null ? Long.MAX_VALUE : deadline.leftNanos());
  }

  /** Returns how long an operation may take that transfers the whole state. */
  public long adminNanos() {
    Deadline deadline = Deadline.current();
    return deadline == null
        ? Math.max(ADMIN_NANOS, settings.timeoutNanos)
        : Math.min(deadline.leftNanos(), MAX_TIMEOUT_NANOS);
  }

  /** Sends a query that the state machine may hold; the result is null if it has none yet. */
  public CompletableFuture<byte @Nullable []> poll(byte[] query) {
    return submit(Request.Kind.QUERY, query, settings.timeoutNanos + POLL_NANOS);
  }

  /**
   * Sends a request that always has a result, unless this caller is closing. An immediate query is
   * repeated as a long poll until it has one.
   */
  public CompletableFuture<byte[]> call(Request.Kind kind, byte[] bytes, long timeoutNanos) {
    return isClosing
        ? CompletableFuture.failedFuture(new IllegalStateException(settings.name + " is closed"))
        : submit(kind, bytes, timeoutNanos).thenApply(Objects::requireNonNull);
  }

  /**
   * Sends a command that releases what an earlier one has acquired, such as a lease. A closing
   * caller still accepts it, or the lease would remain until it expires. It never fails early in an
   * overload.
   */
  public CompletableFuture<byte[]> release(byte[] command, long timeoutNanos) {
    return submit(ClientCall.Priority.RELEASE, command, timeoutNanos);
  }

  /**
   * Sends a command that renews a lease. It is treated like a {@linkplain #release release}, but
   * overtakes the commands that wait in this caller, so its effect must not depend on their order.
   */
  public CompletableFuture<byte[]> renew(byte[] command, long timeoutNanos) {
    return submit(ClientCall.Priority.RENEWAL, command, timeoutNanos);
  }

  private CompletableFuture<byte[]> submit(
      ClientCall.Priority priority, byte[] command, long timeoutNanos) {
    ClientCall call = new ClientCall(Request.Kind.SESSION, command, timeoutNanos, settings.ticker);
    call.priority = priority;
    return submit(call).thenApply(Objects::requireNonNull);
  }

  private CompletableFuture<byte @Nullable []> submit(Request.Kind kind, byte[] bytes, long nanos) {
    return submit(new ClientCall(kind, bytes, nanos, settings.ticker));
  }

  private CompletableFuture<byte @Nullable []> submit(ClientCall call) {
    long size = IS_AWAITED.get() == null ? call.size() : 0;
    int length = call.bytes.length;
    if (length < 1 || length > settings.maxBytes) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException(
              "a request has " + length + " bytes, must be from 1 to " + settings.maxBytes));
    } else if (call.timeoutNanos() <= 0) {
      return CompletableFuture.failedFuture(new DeadlineExceededException(settings.name));
    } else if (size > 0 && queuedBytes.addAndGet(size) > MAX_QUEUED_BYTES) {
      queuedBytes.addAndGet(-size);
      String reason =
          settings.name + " has more than " + MAX_QUEUED_BYTES + " bytes of requests in flight";
      return CompletableFuture.failedFuture(
          new CallRejectedException(
              settings.name, reason, TimeUnit.MILLISECONDS.toNanos(RETRY_DELAY_MILLIS)));
    }
    Object _ =
        call.result.whenComplete((value, failure) -> {
          queuedBytes.addAndGet(-size);
          if (failure != null) {
            route.failed(call.kind);
          }
        });
    added.add(call);
    route.wake();
    abortAddedIfClosed();
    return call.result;
  }

  private void abortAddedIfClosed() {
    String reason = closeReason;
    for (ClientCall call; reason != null && (call = added.poll()) != null; ) {
      call.abort(reason);
    }
  }

  /**
   * Takes the new calls, and sends the waiting ones unless a retry delay is running. Called in the
   * event loop.
   */
  public void pump() {
    admit();
    if (!isPaused) {
      session.pump();
      waiting.values().forEach(this::sendWaiting);
    }
  }

  private void admit() {
    timeouts.beginIteration();
    for (ClientCall call = added.poll(); call != null; call = added.poll()) {
      if (isDrained && call.kind == Request.Kind.SESSION) {
        call.abort(settings.name + " is closed"); // No response would arrive in time.
        continue;
      }
      timeouts.add(call);
      if (call.kind == Request.Kind.SESSION) {
        session.add(call);
      } else {
        queueOf(call).add(call);
      }
    }
  }

  private Deque<ClientCall> queueOf(ClientCall call) {
    return waiting.computeIfAbsent(call.kind, kind -> new ArrayDeque<>());
  }

  private void sendWaiting(Deque<ClientCall> queue) {
    for (ClientCall call = queue.peek(); call != null; call = queue.peek()) {
      if (!call.isDone()) {
        if (inFlightBytes >= settings.maxBytes || !route.tryPrepare(call.kind)) {
          return;
        }
        send(call);
      }
      queue.remove();
    }
  }

  private void send(ClientCall call) {
    byte[] bytes =
        call.kind == Request.Kind.CHANGE
            ? Change.decode(call.bytes).retried(call.basis, call.inDoubtAttempts > 0).encode()
            : call.bytes;
    call.inDoubtAttempts++;
    inFlight.add(call);
    inFlightBytes += call.bytes.length;
    route.send(
        call.nextKind(),
        bytes,
        reply -> {
          inFlight.remove(call);
          inFlightBytes -= call.bytes.length;
          if (!call.tryFinish(reply)) {
            schedule(
                () -> queueOf(call).add(call), TimeUnit.MILLISECONDS.toNanos(RETRY_DELAY_MILLIS));
            inFlight.add(call); // so that close finds it
          }
        });
  }

  private void pause() {
    if (!isPaused) {
      isPaused = true;
      schedule(() -> isPaused = false, TimeUnit.MILLISECONDS.toNanos(RETRY_DELAY_MILLIS));
    }
  }

  /** Runs a task in the event loop after a delay, unless the loop has ended. */
  public void schedule(Runnable task, long nanos) {
    Runnable withPump =
        () -> {
          task.run();
          route.wake();
        };
    if (closeReason != null) {
      return;
    }
    try {
      if (nanos == 0) {
        settings.loop.execute(withPump);
      } else {
        Object _ = settings.loop.schedule(withPump, nanos, TimeUnit.NANOSECONDS);
      }
    } catch (RejectedExecutionException e) {
      // The route has closed this caller, or is about to.
    }
  }

  /**
   * Completes a future in the event loop after a delay. If it completes earlier, the timer is
   * cancelled, so that a long delay does not retain it.
   */
  public <T> void completeOnTimeout(CompletableFuture<T> future, T value, long nanos) {
    try {
      Future<?> timer =
          settings.loop.schedule(() -> future.complete(value), nanos, TimeUnit.NANOSECONDS);
      Object _ = future.whenComplete((result, failure) -> timer.cancel(false));
    } catch (RejectedExecutionException e) {
      // The route has closed this caller, or is about to.
    }
  }

  /** Releases completed calls. Called in the event loop at regular intervals. */
  public void sweep() {
    timeouts.removeDone();
    inFlight.removeIf(ClientCall::isDone);
  }

  /** Rejects the application's new calls, so that the open ones can come to an end. */
  public void beginClosing() {
    isClosing = true;
  }

  /** Sends no further command, because the member is about to stop. Called in the event loop. */
  public void markDrained() {
    isDrained = true;
  }

  /** Returns whether commands are open. Called in the event loop. */
  public boolean hasOpenCommands() {
    return !added.isEmpty()
        || timeouts.countOpen(call -> ((ClientCall) call).kind == Request.Kind.SESSION) > 0;
  }

  /** Fails the open calls without waiting for their timeouts. Called in the event loop. */
  void failAll(String reason) {
    admit();
    timeouts.open().forEach(call -> ((ClientCall) call).fail(reason));
  }

  /** Fails all calls. Called in the event loop, or after it has ended. */
  public void close(String reason) {
    closeReason = reason;
    timeouts.close();
    session.abort(reason);
    List<ClientCall> all = new ArrayList<>(inFlight);
    waiting.values().forEach(all::addAll);
    inFlight.clear();
    waiting.clear();
    all.forEach(call -> call.abort(reason));
    abortAddedIfClosed();
    closed.fire();
  }

  /** Returns a future whose stages run outside the event loop, with an unwrapped exception. */
  public <T extends @Nullable Object> CompletableFuture<T> deliver(CompletableFuture<T> internal) {
    return deliver(internal, value -> value);
  }

  /** Returns a future whose result is decoded, and whose stages run, outside the event loop. */
  public <T extends @Nullable Object, R extends @Nullable Object> CompletableFuture<R> deliver(
      CompletableFuture<T> internal, Function<T, R> decoder) {
    CompletableFuture<R> result = new CompletableFuture<>();
    Object _ =
        internal.whenComplete((value, failure) ->
            settings.callbacks.execute(() -> {
              if (failure != null) {
                result.completeExceptionally(causeOf(failure));
                return;
              }
              try {
                result.complete(decoder.apply(value));
              } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
              }
            }));
    return result;
  }

  /** Returns the exception inside a {@link CompletionException}. */
  public static Throwable causeOf(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  /** Makes a call and waits for it. The call ends at its deadline by itself. */
  public <T extends @Nullable Object> T await(Supplier<CompletableFuture<T>> call) {
    if (route.mustNotBlock()) {
      throw new IllegalStateException(
          "a blocking call would deadlock in this thread, which "
              + settings.name
              + " needs: use the asynchronous method");
    }
    CompletableFuture<T> result;
    IS_AWAITED.set(true);
    try {
      result = call.get();
    } finally {
      IS_AWAITED.set(null);
    }
    try {
      return Blocking.get(result);
    } catch (InterruptedException e) {
      result.cancel(false);
      Thread.currentThread().interrupt();
      throw new CallAbandonedException("interrupted while waiting for " + settings.name, e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new CompletionException(e.getCause());
    }
  }
}
