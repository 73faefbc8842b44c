package io.ashlar.examples.redis;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.launcher.Settings;
import io.ashlar.storage.log.StorageException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes commands, and decides what is persisted. Confined to the event loop, except for sync.
 */
final class Database implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Database.class);
  private static final long RETRY_MILLIS = 5_000;

  private final Commands commands = new Commands();
  private final Persistence persistence;
  private final InstantSource clock;
  private final long maxBytes;
  private final long snapshotMillis;
  private final @Nullable Journal journal;
  private final Keyspace keys;
  private final AtomicLong writes = new AtomicLong();
  private final AtomicLong durableWrites = new AtomicLong();
  private long nextSnapshot;
  private long snapshotPauseMillis;
  private @Nullable StorageException snapshotFailure;

  Database(Settings settings, Path directory, InstantSource clock) {
    this.clock = clock;
    persistence = settings.choice("PERSISTENCE", Persistence.EVERYSEC);
    int halfTheHeapMiB = (int) ((Runtime.getRuntime().maxMemory() / 2) >> 20);
    maxBytes = (long) settings.number("MAXMEMORY_MB", halfTheHeapMiB, halfTheHeapMiB) << 20;
    snapshotMillis = settings.seconds("SNAPSHOT_SECONDS", 60).toMillis();
    journal = persistence == Persistence.NONE ? null : new Journal(directory, persistence);
    keys = journal == null ? new Keyspace() : journal.recovered();
    keys.now = clock.millis();
    nextSnapshot = persistence == Persistence.SNAPSHOT ? keys.now + snapshotMillis : 0;
    commands.add("save", 1, Commands.Kind.READS, (_, args, out) -> save(out));
    commands.add("info", -1, Commands.Kind.READS, (_, args, out) -> out.bulk(info()));
  }

  /** Executes a command, and adds exactly one reply. */
  void run(byte[][] args, Replies out) {
    try {
      Commands.Command command = commands.find(args);
      readClock();
      if (command.kind() == Commands.Kind.GROWS && keys.usedBytes() > maxBytes) {
        throw new RedisError("OOM command not allowed when used memory > 'maxmemory'.");
      } else if (command.kind() != Commands.Kind.READS) {
        log(command, args);
      }
      command.handler().run(keys, args, out);
    } catch (RedisError e) {
      out.error(requireNonNull(e.getMessage()));
    } catch (StorageException e) {
      out.error("MISCONF Errors writing to the disk: " + e.getMessage());
    }
  }

  /** The keyspace's time never goes back, so a key that has expired is also gone in a replay. */
  private void readClock() {
    keys.now = Math.max(keys.now, clock.millis());
  }

  private void log(Commands.Command command, byte[][] args) {
    if (journal != null && persistence != Persistence.SNAPSHOT) {
      journal.append(keys.now, args);
    } else if (snapshotFailure != null && command.kind() == Commands.Kind.GROWS) {
      throw snapshotFailure;
    }
    writes.incrementAndGet();
  }

  /** Returns whether replies must wait for {@link #sync}. */
  boolean mustSync() {
    return persistence == Persistence.ALWAYS && writesAtRisk() > 0;
  }

  /** Makes the logged writes durable. Any thread may call this. */
  void sync() {
    long logged = writes.get();
    if (journal != null && persistence != Persistence.SNAPSHOT && writesAtRisk() > 0) {
      journal.sync();
      durableWrites.accumulateAndGet(logged, Math::max);
    }
  }

  private long writesAtRisk() {
    return writes.get() - durableWrites.get();
  }

  /** Does the background work. Called ten times a second. */
  void tick() {
    readClock();
    keys.expireSome();
    if (journal != null && keys.now >= nextSnapshot) {
      if (persistence == Persistence.SNAPSHOT ? writesAtRisk() > 0 : journal.needsCompaction()) {
        try {
          snapshot(journal);
        } catch (StorageException e) {
          LOG.warn("the snapshot failed, and is retried in {} ms", RETRY_MILLIS, e);
          snapshotFailure = e;
          nextSnapshot = keys.now + RETRY_MILLIS;
        }
      }
    }
  }

  private void snapshot(Journal target) {
    long start = clock.millis();
    target.snapshot(keys);
    durableWrites.accumulateAndGet(writes.get(), Math::max);
    snapshotFailure = null;
    snapshotPauseMillis = clock.millis() - start;
    nextSnapshot = persistence == Persistence.SNAPSHOT ? keys.now + snapshotMillis : 0;
  }

  private void save(Replies out) {
    if (journal == null) {
      throw new RedisError("ERR nothing is saved with EXAMPLE_PERSISTENCE=none");
    }
    snapshot(journal);
    out.status("OK");
  }

  private byte[] info() {
    return Text.bytes(
        "used_memory:%s\r\nmaxmemory:%s\r\nwrites_at_risk:%s\r\nsnapshot_pause_ms:%s\r\n"
            .formatted(keys.usedBytes(), maxBytes, writesAtRisk(), snapshotPauseMillis));
  }

  /** Makes all writes durable, and closes the journal. */
  @Override
  public void close() {
    try (Journal closing = journal) {
      if (closing != null && persistence == Persistence.SNAPSHOT && writesAtRisk() > 0) {
        snapshot(closing);
      }
      sync();
    }
  }
}
