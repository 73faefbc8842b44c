package io.ashlar.messaging.log;

import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.LogReader;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.WriteAheadLog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * One log of messages. Thread-safe.
 *
 * <p>A record is an offset, a timestamp and an envelope. A record without an envelope only
 * preserves the next offset, for the time when retention has deleted all messages.
 */
final class Partition {
  static final int PREFIX_BYTES = 2 * Long.BYTES;

  private final LogSettings settings;
  private final ReentrantLock lock = new ReentrantLock();
  private final WriteAheadLog log;

  // Guarded by the lock.
  private final Deque<Segment> segments = new ArrayDeque<>();
  private long bytes;
  private long nextOffset;
  private long lastPosition;

  /** The offset of the oldest retained message. Written under the lock. */
  private volatile long firstOffset;

  /** Kafka's high watermark: consumers see only the messages before it, which are durable. */
  private final AtomicLong highWatermark = new AtomicLong();

  /** What retention needs to know about a segment of the log. */
  private static final class Segment {
    final long number;
    final long firstOffset;
    long firstMillis = Long.MAX_VALUE;
    long lastMillis = Long.MIN_VALUE;
    long bytes;

    Segment(long number, long firstOffset) {
      this.number = number;
      this.firstOffset = firstOffset;
    }
  }

  Partition(Path directory, LogSettings settings) {
    this.settings = settings;
    log =
        WriteAheadLog.open(
            directory,
            settings.logOptions(),
            0,
            RecoveryMode.POINT_IN_TIME,
            (position, array, from, length) -> {
              ByteBuffer record = ByteBuffer.wrap(array, from, length);
              index(position, record.getLong(), record.getLong(), length);
            });
    firstOffset = segments.isEmpty() ? 0 : segments.getFirst().firstOffset;
    highWatermark.set(nextOffset);
  }

  private void index(long position, long offset, long millis, int length) {
    long number = LogPosition.segment(position);
    if (segments.isEmpty() || segments.getLast().number != number) {
      segments.add(new Segment(number, offset));
    }
    Segment segment = segments.getLast();
    segment.bytes += length;
    bytes += length;
    lastPosition = position;
    nextOffset = offset;
    if (length > PREFIX_BYTES) {
      segment.firstMillis = Math.min(segment.firstMillis, millis);
      segment.lastMillis = Math.max(segment.lastMillis, millis);
      nextOffset++;
    }
  }

  /** Appends records that begin with space for the prefix, and shows them to consumers. */
  void append(List<ByteBuffer> records) {
    long millis = settings.clock().millis();
    Bookmark end;
    lock.lock();
    try {
      for (ByteBuffer record : records) {
        write(record, millis);
      }
      end = end();
      if (bytes - segments.getFirst().bytes > settings.retentionBytes()) {
        release(Long.MIN_VALUE);
      }
    } finally {
      lock.unlock();
    }
    if (settings.isSynced()) {
      log.sync(end.position()); // Outside the lock, so that concurrent senders share an fsync.
    }
    highWatermark.accumulateAndGet(end.offset(), Math::max);
  }

  private void write(ByteBuffer record, long millis) {
    record.putLong(nextOffset).putLong(millis);
    long position = log.append(record.array(), record.arrayOffset(), record.capacity());
    index(position, nextOffset, millis, record.capacity());
  }

  void applyRetention() {
    long cutoff = settings.clock().millis() - settings.retention().toMillis();
    lock.lock();
    try {
      release(cutoff); // First, because rolling needs disk space.
      if (!segments.isEmpty() && segments.getLast().firstMillis < cutoff) {
        log.roll();
        write(ByteBuffer.allocate(PREFIX_BYTES), cutoff);
        release(cutoff);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Deletes the oldest segments while they have expired or are too many. Keeps the last one. */
  private void release(long cutoffMillis) {
    int before = segments.size();
    while (segments.size() > 1
        && (segments.getFirst().lastMillis < cutoffMillis
            || bytes - segments.getFirst().bytes > settings.retentionBytes())) {
      bytes -= segments.removeFirst().bytes;
    }
    if (segments.size() < before) {
      log.sync(lastPosition); // Otherwise a power loss could leave no record with the next offset.
      firstOffset = segments.getFirst().firstOffset;
      log.release(segments.getFirst().number);
    }
  }

  Bookmark end() {
    lock.lock();
    try {
      return new Bookmark(nextOffset, lastPosition);
    } finally {
      lock.unlock();
    }
  }

  long firstOffset() {
    return firstOffset;
  }

  long highWatermark() {
    return highWatermark.get();
  }

  LogReader read(long position) {
    return log.read(position);
  }

  void close() {
    lock.lock();
    try {
      log.close();
    } finally {
      lock.unlock();
    }
  }
}
