package io.ashlar.loadbalancer.proxy.log;

import io.ashlar.resilience.concurrent.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a line for each request in a thread of its own. Event loops only put entries into a queue
 * without locks. If the queue is full because the disk is slow, or if the disk is full, entries are
 * dropped and counted. Thread-safe.
 */
public final class AccessLog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AccessLog.class);
  private static final int MAX_QUEUED_ENTRIES = 16_384;
  private static final long MAX_QUEUED_BYTES = 16 << 20;
  private static final int BATCH_CHARACTERS = 1 << 15;
  private static final long POLL_INTERVAL_NANOS = 20_000_000;

  private record QueuedEntry(AccessEntry entry, Instant time) {}

  /** This variant of the queue avoids {@code Unsafe}, for which recent JDKs print a warning. */
  private final MpscAtomicArrayQueue<QueuedEntry> queue =
      new MpscAtomicArrayQueue<>(MAX_QUEUED_ENTRIES);

  private final LongAdder dropped = new LongAdder();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final InstantSource clock;
  private final @Nullable OutputStream out;
  private final @Nullable Thread writer;
  private volatile boolean isClosed;

  /** Whether the latest lines could not be written. Confined to the writer thread. */
  private boolean isBroken;

  /**
   * Starts the log.
   *
   * @param out receives the lines and is closed by the log; null for no log
   */
  AccessLog(@Nullable OutputStream out, InstantSource clock) {
    this.out = out;
    this.clock = clock;
    if (out == null) {
      writer = null;
    } else {
      writer = Threads.daemon("ashlar-proxy-access-log", () -> write(out));
      writer.start();
    }
  }

  /**
   * Opens a log.
   *
   * @param file a path, {@code -} for standard output, or null for no log
   */
  public static AccessLog open(@Nullable String file) throws IOException {
    if (file == null) {
      return new AccessLog(null, InstantSource.system());
    }
    try {
      return new AccessLog(
          file.equals("-") ? standardOutput() : new LogFile(Path.of(file)), InstantSource.system());
    } catch (IOException e) {
      throw new IOException("cannot open the access log " + file + ": " + e, e);
    }
  }

  private static OutputStream standardOutput() {
    return new PrintStream(System.out, false, StandardCharsets.UTF_8) {
      @Override
      public void close() {
        flush(); // The embedding program may continue to print.
      }
    };
  }

  /** Returns whether entries are written. */
  public boolean isOpen() {
    return out != null;
  }

  public void add(AccessEntry entry) {
    if (queuedBytes.addAndGet(entry.retainedBytes()) > MAX_QUEUED_BYTES
        || !queue.offer(new QueuedEntry(entry, clock.instant()))) {
      queuedBytes.addAndGet(-entry.retainedBytes());
      dropped.increment();
    }
  }

  /** Returns the number of entries that were lost, because of a slow disk or errors. */
  public long dropped() {
    return dropped.sum();
  }

  private void write(OutputStream file) {
    try (file) {
      boolean isLastPass = false;
      while (!isLastPass) {
        isLastPass = isClosed;
        drainQueue(file);
        if (!isLastPass) {
          LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
      }
    } catch (IOException e) {
      LOG.error("the access log cannot be closed", e);
    }
  }

  private void drainQueue(OutputStream file) {
    StringBuilder lines = new StringBuilder();
    int count = 0;
    for (QueuedEntry next = queue.poll(); next != null; next = queue.poll()) {
      AccessEntry entry = next.entry();
      lines.append(entry.toJson(next.time())).append('\n');
      queuedBytes.addAndGet(-entry.retainedBytes());
      count++;
      if (lines.length() >= BATCH_CHARACTERS) {
        write(file, lines, count);
        lines.setLength(0);
        count = 0;
      }
    }
    if (count > 0) {
      write(file, lines, count);
    }
  }

  /**
   * Writes a batch of lines. An error ends neither the thread nor the log, because the disk may
   * have free space again later.
   */
  private void write(OutputStream file, StringBuilder lines, int count) {
    if (isBroken) {
      lines.insert(0, '\n'); // ends a line of which only a part was written
    }
    try {
      file.write(lines.toString().getBytes(StandardCharsets.UTF_8));
      file.flush();
      if (isBroken) {
        LOG.info("the access log is writable again; {} lines were lost so far", dropped());
      }
      isBroken = false;
    } catch (IOException e) {
      dropped.add(count);
      if (!isBroken) {
        LOG.error("the access log cannot be written; lines are dropped until a write succeeds", e);
      }
      isBroken = true;
    }
  }

  /** Writes the remaining entries, for at most two seconds. */
  @Override
  public void close() {
    isClosed = true;
    if (writer != null) {
      LockSupport.unpark(writer);
      try {
        writer.join(2_000);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
