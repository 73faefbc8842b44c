package io.ashlar.messaging.engine;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that enforces the timeout of handlers. It interrupts a late handler and aborts its
 * connection. The abort releases the transaction's locks even if the handler ignores the interrupt,
 * so another instance can take over. Thread-safe.
 */
public final class Watchdog {
  /** Kafka's default for {@code max.poll.interval.ms}, after which the partitions move anyway. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

  private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);

  private final String owner;
  private final Duration timeout;
  private final Loop loop;
  private final Set<Call> running = ConcurrentHashMap.newKeySet();
  private final LongAdder timeouts = new LongAdder();

  /**
   * A running handler. Its monitor ensures that an interrupt cannot arrive after the handler has
   * finished.
   */
  final class Call {
    private final Thread thread = Thread.currentThread();
    private final long startNanos = System.nanoTime();
    private final Deadline deadline = Waits.after(timeout);
    private final Connection connection;
    private final Supplier<String> subject;

    // Guarded by this.
    private boolean isFinished;
    private @Nullable TimeoutException expiry;

    private Call(Connection connection, Supplier<String> subject) {
      this.connection = connection;
      this.subject = subject;
    }

    /** Ends the watch in the handler's thread, and returns the failure if the handler was late. */
    synchronized @Nullable TimeoutException finish() {
      isFinished = true;
      running.remove(this);
      Thread.interrupted(); // The flag must not fail the commit or the next handler.
      return expiry;
    }

    private synchronized void expire(String limit) {
      if (isFinished || expiry != null) {
        return;
      }
      expiry = new TimeoutException("the handler of " + subject.get() + " exceeded " + limit);
      expiry.setStackTrace(thread.getStackTrace());
      timeouts.increment();
      LOG.warn("{} interrupts a handler and aborts its transaction", owner, expiry);
      try {
        connection.abort(Runnable::run);
      } catch (SQLException | RuntimeException e) {
        expiry.addSuppressed(e);
      }
      thread.interrupt();
    }

    @Override
    public String toString() {
      return "thread \""
          + thread.getName()
          + "\" has been in the handler of "
          + subject.get()
          + " for "
          + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos)
          + " ms"
          + (deadline.hasPassed() ? ", and ignores the interrupt of its timeout" : "");
    }
  }

  public Watchdog(String owner, Duration timeout) {
    this.owner = owner;
    this.timeout = timeout;
    loop = new Loop(owner + " watchdog", this::expireLateCalls);
  }

  public Loop loop() {
    return loop;
  }

  Duration timeout() {
    return timeout;
  }

  /** Starts to watch the current thread, which works on a connection. */
  Call watch(Connection connection, Supplier<String> subject) {
    Call call = new Call(connection, subject);
    running.add(call);
    return call;
  }

  /**
   * Returns the nanoseconds until the next timeout. That is never more than one full timeout, so a
   * call that begins meanwhile cannot be late yet, and need not wake this thread.
   */
  private long expireLateCalls() {
    long pause = Waits.after(timeout).leftNanos();
    for (Call call : running) {
      long left = call.deadline.leftNanos();
      if (left > 0) {
        pause = Math.min(pause, left);
      } else {
        call.expire("its timeout of " + timeout);
      }
    }
    return pause;
  }

  /** Aborts the handlers that are still running at the end of a shutdown. */
  public void abortAll() {
    running.forEach(call -> call.expire("the shutdown timeout"));
  }

  /** Returns the number of calls that have exceeded the timeout. */
  public long timeouts() {
    return timeouts.sum();
  }

  /** Returns a line for each running handler. */
  public List<String> describe() {
    return running.stream().map(Call::toString).toList();
  }
}
