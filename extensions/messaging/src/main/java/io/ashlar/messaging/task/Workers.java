package io.ashlar.messaging.task;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.DeadLetter;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.engine.Failures;
import io.ashlar.messaging.engine.Loop;
import io.ashlar.messaging.engine.RetryPolicy;
import io.ashlar.messaging.engine.TraceParent;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * The worker threads of one instance, and the dispatcher that talks to Redis for them.
 *
 * <p>The dispatcher batches all pending work into one call to Redis: it reports outcomes, renews
 * leases and claims tasks. With {@code appendfsync always}, many tasks thus share an fsync.
 *
 * <p>It claims a task for each idle worker. It prefetches more only if tasks are so short that the
 * workers would otherwise wait for Redis, and then only as many as the workers can finish in a few
 * milliseconds. A prefetched task that waits longer is returned, so slow tasks do not hold it back
 * from other instances.
 */
final class Workers<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);

  /** The workers are kept supplied with tasks for this long. */
  private static final long PREFETCHED_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final int MAX_PREFETCHED = 256;
  private static final int MAX_PREFETCHED_BYTES = 4 << 20;
  private static final Duration MAX_PREFETCH_WAIT = Duration.ofMillis(500);
  private static final int RENEWALS_PER_LEASE = 3;

  /** Each task moves the mean by {@code 1/SMOOTHING} of the distance to its own duration. */
  private static final int SMOOTHING = 4;

  private final String name;
  private final QueueScript script;
  private final @Nullable TaskHandler<T> handler;
  private final QueueSettings<T> settings;
  private final Duration renewalInterval;
  private final Loop dispatcher;

  /** Runs on its own thread, because the dispatcher can be waiting for an unreachable Redis. */
  private final Loop leaseWatcher;

  private final List<Loop> threads = new ArrayList<>();

  /** All leases whose outcome Redis has not recorded yet, by token. Changed by the dispatcher. */
  private final Map<Long, Lease> held = new ConcurrentHashMap<>();

  private final Queue<Lease> waiting = new ConcurrentLinkedQueue<>();
  private final Set<Lease> running = ConcurrentHashMap.newKeySet();
  private final Queue<Report> decided = new ConcurrentLinkedQueue<>();

  /** Tasks that wait for a worker or occupy one. */
  private final AtomicInteger load = new AtomicInteger();

  private final LongAdder completed = new LongAdder();
  private final LongAdder failures = new LongAdder();
  private final LongAdder fenced = new LongAdder();
  private final LongAdder handlerNanos = new LongAdder();

  /**
   * The moving average of a task's duration. It starts high, so that nothing is prefetched at
   * first. Written by all workers; a lost update does no harm.
   */
  private volatile long meanNanos = TimeUnit.SECONDS.toNanos(1);

  private volatile boolean isStopping;

  // Confined to the dispatcher.
  private final List<Report> unreported = new ArrayList<>();
  private Deadline nextRenewal = Waits.passed();

  /** What the script does with a lease. */
  private enum Action {
    RENEW,
    DONE,
    RETRY,
    DEAD,
    /** Returns the task without counting the attempt. */
    RELEASE
  }

  private record Report(Lease lease, Action action, long delayMillis, @Nullable Throwable failure) {
    Report(Lease lease, Action action) {
      this(lease, action, 0, null);
    }

    String description() {
      return failure == null ? "" : Failures.describe(failure);
    }
  }

  Workers(QueueSettings<T> settings, QueueScript script, @Nullable TaskHandler<T> handler) {
    this.script = script;
    this.handler = handler;
    name = "queue " + settings.name();
    this.settings = settings;
    renewalInterval = settings.lease().dividedBy(RENEWALS_PER_LEASE);
    dispatcher = new Loop("dispatcher of " + name, new Dispatcher());
    leaseWatcher = new Loop("leases of " + name, this::giveUpExpiredLeases);
    for (int i = 0; handler != null && i < settings.concurrency(); i++) {
      threads.add(new Loop("worker " + i + " of " + name, this::work));
    }
  }

  void start() {
    if (handler != null) {
      dispatcher.start();
      leaseWatcher.start();
      threads.forEach(Loop::start);
    }
  }

  void wake() {
    dispatcher.wake();
  }

  private long giveUpExpiredLeases() {
    long pause = renewalInterval.toNanos();
    for (Lease task : running) {
      long left = task.validUntil.leftNanos();
      if (left <= 0) {
        giveUp(task);
      } else {
        pause = Math.min(pause, left);
      }
    }
    return pause;
  }

  /** Interrupts a handler, and returns its task to the queue whatever the handler does next. */
  private void giveUp(Lease task) {
    if (task.abort()) {
      decided.add(new Report(task, Action.RELEASE));
    }
  }

  // Worker threads

  private long work() {

    Lease next = waiting.poll();
    if (next == null) {
      return Long.MAX_VALUE;
    }
    if (isStopping || next.hasWaitedTooLong() || next.isDecided()) {
      decided.add(new Report(next, Action.RELEASE));
    } else {
      running.add(next);
      run(next);
      running.remove(next);
    }
    load.decrementAndGet();
    dispatcher.wake();
    return 0;
  }

  private void run(Lease task) {
    long start = System.nanoTime();
    Throwable failure = task.start().call(() -> handle(task)).orElse(null);
    long nanos = System.nanoTime() - start;
    handlerNanos.add(nanos);
    long mean = meanNanos;
    meanNanos = mean + (nanos - mean) / SMOOTHING;

    if (task.finish()) {
      decided.add(failure == null ? new Report(task, Action.DONE) : failed(task, failure));
    }
  }

  /** Returns what the handler has thrown. */
  private Optional<Throwable> handle(Lease task) {
    try {
      Tracing.Span span =
          settings.tracing().process(QueueScript.SYSTEM, settings.name(), task.id, task.headers);
      try {
        MDC.put(Envelope.TRACEPARENT, task.traceparent);
        T payload = settings.deserialize(task.envelope());
        requireNonNull(handler)
            .handle(new Task<>(task.id, payload, task.attempt, task.token, task.scheduledAt));
      } catch (Throwable e) {
        span.end(e);
        throw e;
      }
      span.end(null);
      return Optional.empty();
    } catch (Throwable e) {
      return Optional.of(e);
    } finally {
      MDC.clear();
    }
  }

  private Report failed(Lease task, Throwable failure) {
    long delayMillis = settings.retries().delayMillis(task.attempt, failure);
    return new Report(
        task, delayMillis == RetryPolicy.NEVER ? Action.DEAD : Action.RETRY, delayMillis, failure);
  }

  /** The steps of the dispatcher's thread. */
  private final class Dispatcher implements Loop.Step {
    @Override
    public long run() {
      decideOverdue();
      for (Report report = decided.poll(); report != null; report = decided.poll()) {
        unreported.add(report);
      }
      unreported.removeIf(report -> !held.containsKey(report.lease().token));
      List<Report> reports = new ArrayList<>();
      boolean isRenewing = nextRenewal.hasPassed();
      if (isRenewing) {
        held.values().stream()
            .filter(task -> !task.isDecided())
            .forEach(task -> reports.add(new Report(task, Action.RENEW)));
      }
      reports.addAll(unreported);
      Deadline renewalAfterThis = isRenewing ? Waits.after(renewalInterval) : nextRenewal;
      int wanted = countTasksToClaim();
      if (wanted > 0 || !reports.isEmpty()) {
        exchange(reports, wanted);
      }
      nextRenewal = renewalAfterThis;
      return Math.min(settings.pollInterval().toNanos(), nextRenewal.leftNanos());
    }

    private void decideOverdue() {
      for (Lease task : held.values()) {
        if (task.hasTimedOut() && task.abort()) {
          decided.add(
              failed(
                  task, new TimeoutException("the task exceeded its timeout of " + task.timeout)));
        } else if ((isStopping || task.hasWaitedTooLong()) && waiting.remove(task)) {
          decided.add(new Report(task, Action.RELEASE));
          load.decrementAndGet();
          meanNanos = Math.max(meanNanos, MAX_PREFETCH_WAIT.toNanos()); // Stops the prefetching.
        }
      }
    }

    private int countTasksToClaim() {
      if (isStopping
          || waiting.stream().mapToLong(task -> task.payload.length).sum() > MAX_PREFETCHED_BYTES) {
        return 0;
      }
      long prefetched =
          Math.min(MAX_PREFETCHED, threads.size() * PREFETCHED_NANOS / Math.max(1, meanNanos));
      return Math.max(0, threads.size() + (int) prefetched - load.get());
    }

    /**
     * Sends the reports and claims tasks in one call. If it fails, the outcomes stay in {@link
     * #unreported}. The lease tokens make it safe to send them again.
     */
    private void exchange(List<Report> reports, int wanted) {
      List<Object> arguments =
          new ArrayList<>(
              List.of(settings.lease().toMillis(), settings.retries().maxAttempts(), wanted));
      for (Report report : reports) {
        Lease task = report.lease();
        arguments.addAll(
            List.of(
                task.id, task.token, report.action(), report.delayMillis(), report.description()));
      }
      // Computed before the call, so that the lease ends here no later than it does in Redis.
      Deadline validUntil = Waits.after(settings.lease());
      QueueScript.Reply reply = script.run("exchange", arguments);
      reports.forEach(report -> report.lease().validUntil = validUntil);
      while (reply.hasNext()) {
        switch (reply.string()) {
          case "claimed" ->
              onClaimed(
                  new Lease(
                      reply,
                      validUntil,
                      settings.timeout(),
                      Collections.min(List.of(MAX_PREFETCH_WAIT, renewalInterval))));
          case "fenced" -> onFenced(reply.string(), reply.number());
          case "dead" -> {
            DeadLetter task = reply.deadTask();
            logDeadLetter(task.id(), task.attempts(), task.failure(), null);
          }
          default ->
              LOG.error(
                  "{}: task {} is lost, because its key was evicted or deleted",
                  name,
                  reply.string());
        }
      }
      unreported.forEach(this::onRecorded);
      unreported.clear();
      if (!waiting.isEmpty()) {
        threads.forEach(Loop::wake);
      }
    }

    private void onClaimed(Lease task) {
      held.put(task.token, task);
      load.incrementAndGet();
      waiting.add(task);
    }

    private void onFenced(String id, long token) {
      Lease lost = held.remove(token);
      if (lost != null) {
        lost.abort();
        fenced.increment();
        LOG.warn("{}: the lease on task {} was lost, so this attempt does not count", name, id);
      }
    }

    private void onRecorded(Report report) {
      Lease task = report.lease();
      if (held.remove(task.token) == null) {
        return;
      }
      if (report.action() == Action.DONE) {
        completed.increment();
      } else if (report.action() != Action.RELEASE) {
        failures.increment();
        TraceParent.logIn(task.traceparent, () -> logFailure(report));
      }
    }

    private void logFailure(Report report) {
      Lease task = report.lease();
      if (report.action() == Action.RETRY) {
        LOG.warn(
            "{}: attempt {} of task {} has failed; next attempt in {} ms: {}",
            name,
            task.attempt,
            task.id,
            report.delayMillis(),
            report.description());
      } else {
        logDeadLetter(task.id, task.attempt, report.description(), report.failure());
      }
    }

    private void logDeadLetter(String id, int attempts, String failure, @Nullable Throwable cause) {
      LOG.error(
          "{}: task {} is dead after {} attempts; call retry or discard: {}",
          name,
          id,
          attempts,
          failure,
          cause);
    }

    @Override
    public void finish() {
      try {
        run();
      } catch (RuntimeException e) {
        LOG.warn("{}: {} tasks will run again when their leases expire", name, held.size(), e);
      }
    }
  }

  /** The dispatcher stops last, because it renews the leases of the tasks that are finishing. */
  void stop() {
    isStopping = true;
    dispatcher.wake();
    Loop.stop(threads, settings.shutdownTimeout(), () -> running.forEach(this::giveUp));
    Loop.stop(List.of(dispatcher, leaseWatcher), Duration.ofSeconds(5));
  }

  TaskStats stats() {
    return new TaskStats(
        completed.sum(), failures.sum(), fenced.sum(), Duration.ofNanos(handlerNanos.sum()));
  }

  String describe() {
    return handler == null
        ? "this instance has no workers"
        : dispatcher.failureLog()
            + "; "
            + threads.size()
            + " workers have "
            + load.get()
            + " tasks, and are running "
            + running.stream()
                .map(task -> task.id + (task.isDecided() ? " (ignores its interrupt)" : ""))
                .limit(10)
                .toList();
  }
}
