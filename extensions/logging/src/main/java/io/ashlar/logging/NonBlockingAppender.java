package io.ashlar.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.Context;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.spi.AppenderAttachable;
import ch.qos.logback.core.spi.AppenderAttachableImpl;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/**
 * A Logback appender that queues lines for another one, so that a slow disk never blocks a request.
 *
 * <p>The queue is bounded in bytes. If it is full, a line evicts lines of lower levels, or else is
 * dropped. So an error is lost only if the queue holds nothing but errors. Lines that the file
 * rejects, for example because the disk is full, are lost, too. Each loss is counted for {@link
 * LoggingMetrics}, and a warning with the count is written as soon as that is possible.
 *
 * <p>For a file or the console, the thread that logs runs the destination's filters and encoder,
 * and the queue holds the bytes. Any encoder therefore gets the whole event, with the values of
 * that moment. Other destinations get the original event later; the objects that it refers to are
 * neither copied nor counted.
 *
 * <p>Logback's {@code AsyncAppender} either blocks or drops errors, and counts nothing. Lines that
 * the destination logs while it writes are ignored, as they are without a queue.
 *
 * <p>When the JVM exits, a hook writes the queued lines. From then on callers wait for their lines,
 * so that those of other hooks are written, too. Thread-safe. Needs {@code
 * ch.qos.logback:logback-classic}.
 */
public final class NonBlockingAppender extends UnsynchronizedAppenderBase<ILoggingEvent>
    implements AppenderAttachable<ILoggingEvent> {
  private static final long MIN_BYTES = 4 << 10;

  /** While the queue never drains, losses are reported after this number of lines. */
  private static final int REPORT_INTERVAL = 1_000;

  /** The losses of all appenders of a context, which outlive a reconfiguration. */
  private static final Map<Context, AtomicLongArray> TOTALS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final AppenderAttachableImpl<ILoggingEvent> appenders = new AppenderAttachableImpl<>();
  private final AtomicLong lost = new AtomicLong();
  private final Thread exitHook = new Thread(null, this::onExit, "ashlar-log-exit", 0, false);
  private volatile boolean isExiting;
  private volatile boolean includeCallerData;
  private long maxBytes = 8 << 20;
  private long stopTimeoutMillis = 5_000;
  private volatile LineQueue queue = new LineQueue(MIN_BYTES, this::countLoss);
  private volatile @Nullable Thread writer;
  private volatile @Nullable Destination destination;

  /** Creates an appender. Logback calls this. */
  public NonBlockingAppender() {}

  /**
   * Sets the memory for queued lines.
   *
   * @param size at least 4 KB; 8 MB by default, which holds about 10,000 lines
   */
  public void setMaxQueueSize(FileSize size) {
    maxBytes = size.getSize();
  }

  /**
   * Sets how long {@link #stop} waits for queued lines.
   *
   * @param timeout 5 seconds by default
   */
  public void setStopTimeout(Duration timeout) {
    stopTimeoutMillis = Math.max(1, timeout.getMilliseconds());
  }

  /**
   * Sets whether queued events keep the class, method and line number of their caller. Files and
   * the console do not need this.
   *
   * @param includeCallerData false by default, because it costs a stack trace for each line
   */
  public void setIncludeCallerData(boolean includeCallerData) {
    this.includeCallerData = includeCallerData;
  }

  @Override
  public void start() {
    if (isStarted()) {
      return;
    }
    List<Appender<ILoggingEvent>> attached = new ArrayList<>();
    iteratorForAppenders().forEachRemaining(attached::add);
    if (attached.size() != 1) {
      addError(getName() + " needs exactly one appender-ref, but has " + attached.size());
    } else if (maxBytes < MIN_BYTES) {
      addError("maxQueueSize of " + getName() + " is " + maxBytes + " bytes, must be >= 4KB");
    } else {
      LineQueue lines = new LineQueue(maxBytes, this::countLoss);
      Destination target = new Destination(attached.get(0));
      Thread thread =
          new Thread(null, () -> write(lines, target), "ashlar-log-" + getName(), 0, false);
      thread.setDaemon(true);
      destination = target;
      queue = lines;
      writer = thread;
      thread.start();
      super.start();
      changeHooks(() -> Runtime.getRuntime().addShutdownHook(exitHook));
    }
  }

  private void changeHooks(Runnable change) {
    try {
      change.run();
    } catch (IllegalStateException shuttingDown) {
      isExiting = true;
    }
  }

  /** Callers do not wait for a disk that hangs. */
  void onExit() {
    isExiting = true;
    isExiting = queue.awaitWritten(stopTimeoutMillis);
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (Thread.currentThread().equals(writer)) {
      return; // A destination that logs would feed itself indefinitely.
    }
    try {
      if (includeCallerData) {
        Object unused = event.getCallerData(); // The event keeps the result.
      }
      ILoggingEvent queued = Objects.requireNonNull(destination).encode(event);
      if (queued != null) {
        queue.add(Line.of(queued));
      }
      if (isExiting) {
        onExit();
      }
    } catch (RuntimeException e) {
      countLoss(Severity.of(event.getLevel()));
      throw e; // Logback records it as a status.
    }
  }

  private void write(LineQueue lines, Destination destination) {
    long reported = 0;
    long written = 0;
    for (Line line = next(lines); line != null; line = next(lines)) {
      if (!destination.write(line.event())) {
        countLoss(line.severity());
      } else if (++written % REPORT_INTERVAL == 0 || lines.bytes() == 0) {
        long total = lostLines();
        if (total > reported && destination.write(report(total - reported))) {
          reported = total;
        }
      }
    }
    destination.stop(); // Here, because it waits for a write that hangs.
  }

  private static @Nullable Line next(LineQueue lines) {
    while (true) {
      try {
        return lines.take();
      } catch (InterruptedException ignored) {
        // Only stop() ends the writer.
      }
    }
  }

  private ILoggingEvent report(long count) {
    LoggingEvent event = new LoggingEvent();
    event.setInstant(Instant.now());
    event.setLevel(Level.WARN);
    event.setLoggerName(NonBlockingAppender.class.getName());
    event.setMessage(count + " log lines were lost, because the queue was full or a write failed");
    event.addKeyValuePair(new KeyValuePair("lost", count));
    event.setMDCPropertyMap(Map.of());
    event.setCallerData(new StackTraceElement[0]);
    if (getContext() instanceof LoggerContext loggers) {
      event.setLoggerContextRemoteView(loggers.getLoggerContextRemoteView());
    }
    return event;
  }

  /** Writes the queued lines for up to {@code stopTimeout}, and stops the attached appender. */
  @Override
  public void stop() {
    Thread thread = writer;
    if (thread == null || !isStarted()) {
      return;
    }
    super.stop();
    changeHooks(() -> Runtime.getRuntime().removeShutdownHook(exitHook));
    queue.close();
    boolean isInterrupted = Thread.interrupted();
    try {
      thread.join(stopTimeoutMillis);
    } catch (InterruptedException e) {
      isInterrupted = true;
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    if (thread.isAlive()) {
      queue.clear();
      // The log is stuck, and the meters are about to disappear.
      System.err.println(
          getName() + " is stopped while it writes; " + lostLines() + " log lines were lost");
    }
  }

  @SuppressWarnings("EnumOrdinal") // Only an index.
  private void countLoss(Severity severity) {
    totals(getContext()).incrementAndGet(severity.ordinal());
    lost.incrementAndGet();
  }

  @SuppressWarnings("EnumOrdinal") // Only an index.
  static long lostLines(Context context, Severity severity) {
    return totals(context).get(severity.ordinal());
  }

  private static AtomicLongArray totals(Context context) {
    return TOTALS.computeIfAbsent(context, any -> new AtomicLongArray(Severity.values().length));
  }

  /** {@return the number of lines that were dropped or could not be written} */
  public long lostLines() {
    return lost.get();
  }

  long queuedBytes() {
    return queue.bytes();
  }

  @Override
  public void addAppender(Appender<ILoggingEvent> appender) {
    appenders.addAppender(appender);
  }

  @Override
  public Iterator<Appender<ILoggingEvent>> iteratorForAppenders() {
    return appenders.iteratorForAppenders();
  }

  @Override
  public Appender<ILoggingEvent> getAppender(String name) {
    return appenders.getAppender(name);
  }

  @Override
  public boolean isAttached(Appender<ILoggingEvent> appender) {
    return appenders.isAttached(appender);
  }

  @Override
  public void detachAndStopAllAppenders() {
    appenders.detachAndStopAllAppenders();
  }

  @Override
  public boolean detachAppender(Appender<ILoggingEvent> appender) {
    return appenders.detachAppender(appender);
  }

  @Override
  public boolean detachAppender(String name) {
    return appenders.detachAppender(name);
  }
}
