package io.ashlar.examples.redis;

import static java.util.Objects.requireNonNull;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.WriteAheadLog;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Snapshots and the append-only log, both in one {@link WriteAheadLog}.
 *
 * <p>A snapshot is a series of commands that create the current data, between two markers. Once it
 * is durable, everything before it is released. So a snapshot is also the compaction of the log,
 * which Redis calls a rewrite. Recovery ignores a snapshot whose end marker is missing.
 *
 * <p>Confined to the event loop, except for {@link #sync}.
 */
final class Journal implements AutoCloseable {
  private static final long MIN_BYTES_TO_COMPACT = 64 << 20;
  private static final int BATCH_BYTES = 64 << 10;

  // A record is its kind, the time in milliseconds, and any number of commands.
  private static final byte WRITE = 1;
  private static final byte SNAPSHOT_BEGIN = 2;
  private static final byte SNAPSHOT_PART = 3;
  private static final byte SNAPSHOT_END = 4;

  private final Commands commands = new Commands();
  private final Replies discarded = new Replies();
  private final ByteOutput record = new ByteOutput(BATCH_BYTES);
  private final WriteAheadLog log;
  private Keyspace recovered = new Keyspace();

  /** The snapshot that is being replayed. It replaces {@link #recovered} at its end marker. */
  private Keyspace loading = new Keyspace();

  private long snapshotBytes;
  private long bytesSinceSnapshot;

  /** Opens or creates the journal in a directory, and replays it. */
  Journal(Path directory, Persistence persistence) {
    LogOptions options =
        persistence == Persistence.ALWAYS ? LogOptions.synced() : LogOptions.buffered();
    try {
      log = WriteAheadLog.open(directory, options, this::replay);
    } catch (CorruptionException e) {
      throw new IllegalStateException(
          "this server does not skip corrupt records; restore "
              + directory
              + " from a copy, or move it away to start empty",
          e);
    }
    loading = new Keyspace();
  }

  Keyspace recovered() {
    return recovered;
  }

  private void replay(byte[] bytes, int offset, int length) {
    ByteInput in = new ByteInput(bytes, offset, length);
    byte kind = in.readByte();
    switch (kind) {
      case WRITE -> bytesSinceSnapshot += length;
      case SNAPSHOT_BEGIN -> loading = new Keyspace();
      case SNAPSHOT_PART -> snapshotBytes += length;
      case SNAPSHOT_END -> recovered = loading;
      default -> throw new IllegalStateException("a newer version wrote a record of kind " + kind);
    }
    Keyspace keys = kind == WRITE ? recovered : loading;
    keys.now = in.readLong();
    while (in.remaining() > 0) {
      byte[][] args = new byte[(int) in.readVarint()][];
      Arrays.setAll(args, i -> requireNonNull(in.readArray()));
      Commands.Handler handler = commands.find(args).handler();
      try {
        handler.run(keys, args, discarded);
      } catch (RedisError e) {
        // A command is logged before it runs, so the log also has those that failed the first time.
      }
      discarded.clear();
    }
  }

  /** Logs a write. It survives a kill from now on, and a power loss after {@link #sync}. */
  void append(long now, byte[][] args) {
    begin(WRITE, now);
    add(args);
    bytesSinceSnapshot += end();
  }

  /** Makes all logged writes durable. Any thread may call this. */
  void sync() {
    log.sync(log.written());
  }

  /** Returns whether the log has outgrown the last snapshot. */
  boolean needsCompaction() {
    return bytesSinceSnapshot > Math.max(MIN_BYTES_TO_COMPACT, snapshotBytes);
  }

  /** Writes a snapshot. Clients wait meanwhile, because a JVM cannot fork. */
  void snapshot(Keyspace keys) {
    long segment = log.roll();
    begin(SNAPSHOT_BEGIN, keys.now);
    snapshotBytes = end();
    Consumer<byte[][]> batcher =
        args -> {
          add(args);
          if (record.size() > BATCH_BYTES) {
            snapshotBytes += end();
            begin(SNAPSHOT_PART, 0);
          }
        };
    // At time 0 no key expires while it is loaded.
    begin(SNAPSHOT_PART, 0);
    keys.forEach((key, value) -> {
      value.rewrite(key, batcher);
      Long expiry = keys.expiry(key);
      if (expiry != null) {
        batcher.accept(new byte[][] {Text.bytes("PEXPIREAT"), key, Text.bytes((long) expiry)});
      }
    });
    snapshotBytes += end();
    begin(SNAPSHOT_END, keys.now);
    end();
    sync();
    log.release(segment);
    bytesSinceSnapshot = 0;
  }

  private void begin(byte kind, long now) {
    record.clear();
    record.writeByte(kind);
    record.writeLong(now);
  }

  private void add(byte[][] args) {
    record.writeVarint(args.length);
    for (byte[] argument : args) {
      record.writeArray(argument);
    }
  }

  private int end() {
    log.append(record.array(), 0, record.size());
    return record.size();
  }

  @Override
  public void close() {
    log.close();
  }
}
