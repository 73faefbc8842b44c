package io.ashlar.raft.map;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.TimedStateMachine;
import io.ashlar.raft.wire.Fields;
import io.ashlar.raft.wire.Request;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state behind a {@link ReplicatedMap}: keys, leases and locks.
 *
 * <pre>{@code
 * RaftNode node = RaftNode.builder(cluster).stateMachine(new MapStateMachine()).build();
 * ReplicatedMap map = ReplicatedMap.of(node.client());
 * }</pre>
 *
 * <p>The state is in memory, so it suits configuration and coordination, not bulk data. A revision
 * is the index of the entry that made a change.
 *
 * <p>A committed command is applied on every member and again after every restart, so it must not
 * fail. Each command is therefore checked against fixed limits and the replicated quota before it
 * changes anything.
 *
 * <p>Confined to the state machine thread.
 */
public final class MapStateMachine implements TimedStateMachine {
  private static final String FILE = "map";
  private static final int FORMAT = 3;

  /**
   * The estimated heap overhead of an entry, which counts toward the quota in addition to its data.
   */
  private static final int ENTRY_OVERHEAD_BYTES = 128;

  /** The estimated heap size of a lease, which also counts toward the quota. */
  private static final int LEASE_BYTES = 192;

  /**
   * A quota above the default may be at most a quarter of the heap, because the log, the history
   * and requests in progress need the rest.
   */
  private static final int HEAP_PER_QUOTA = 4;

  private final NavigableMap<String, KeyValue> values = new TreeMap<>();
  private final SortedMap<Long, LeaseState> leases = new TreeMap<>();
  private final Locks locks = new Locks();
  private final ChangeHistory history = new ChangeHistory();
  private long revision;
  private long appliedIndex;
  private long entryBytes;
  private long quotaBytes = MapLimits.DEFAULT_QUOTA_BYTES;

  /** The replicated time that has passed since this object was created. Only differences count. */
  private long nowMillis;

  /** The leases in the order in which they expire, so that a step of the time skips the others. */
  private final NavigableSet<LeaseState> expiries =
      new TreeSet<>(
          Comparator.<LeaseState>comparingLong(lease -> lease.endMillis)
              .thenComparingLong(lease -> lease.id));

  private final class LeaseState {
    final long id;
    final long timeToLiveMillis;
    final SortedSet<String> keys = new TreeSet<>();
    long endMillis;

    LeaseState(long id, long timeToLiveMillis) {
      this.id = id;
      this.timeToLiveMillis = timeToLiveMillis;
    }

    /**
     * Restarts the time to live. One step of the replicated time is added, because the next step
     * also subtracts time that passed before the renewal.
     */
    void renew() {
      expireAfter(timeToLiveMillis + MAX_STEP_MILLIS);
    }

    void expireAfter(long millis) {
      expiries.remove(this);
      endMillis = nowMillis + millis;
      expiries.add(this);
    }

    long leftMillis() {
      return endMillis - nowMillis;
    }
  }

  /** Creates an empty store. */
  public MapStateMachine() {}

  @Override
  public int versionOf(byte[] command) {
    ByteInput in = Fields.input(command);
    MapFormat.Command kind = commandOf(in);
    if (kind == MapFormat.Command.TRANSACT) {
      Transaction.read(in);
    } else if (kind == MapFormat.Command.SET_QUOTA) {
      // Heaps differ between members, so only the leader checks this, before it appends the
      // command.
      MapLimits.require(
          "the quota, which may take a quarter of the leader's heap,",
          MapFormat.Arguments.read(in).first(),
          Math.max(
              MapLimits.DEFAULT_QUOTA_BYTES, Runtime.getRuntime().maxMemory() / HEAP_PER_QUOTA));
    } else {
      MapFormat.Arguments.read(in);
    }
    if (in.remaining() > 0) {
      throw new IllegalArgumentException("a command has " + in.remaining() + " bytes too many");
    }
    return 1;
  }

  private static MapFormat.Command commandOf(ByteInput in) {
    return Fields.constant(MapFormat.Command.values(), in.readByte());
  }

  /**
   * Applies a command. The leader never appends a command that it cannot decode, so an unknown
   * command must come from a newer release. Such a command stops this member, because skipping it
   * would make the replicas diverge.
   */
  @Override
  public byte[] apply(long index, byte[] command) {
    if (index <= appliedIndex) {
      throw new IllegalStateException(
          "this map contains entry "
              + index
              + " already: create a new MapStateMachine for each RaftNode");
    }
    appliedIndex = index;
    ByteInput in = Fields.input(command);
    MapFormat.Command kind = commandOf(in);
    try {
      return kind == MapFormat.Command.TRANSACT
          ? transact(index, Transaction.read(in))
          : MapFormat.encode(apply(index, kind, MapFormat.Arguments.read(in)));
    } catch (MapLimits.Violation e) {
      return MapFormat.rejection(e.verdict, String.valueOf(e.getMessage()));
    }
  }

  private long apply(long index, MapFormat.Command kind, MapFormat.Arguments arguments) {
    if (kind == MapFormat.Command.SET_QUOTA) {
      quotaBytes = arguments.first();
      return 0;
    } else if (kind == MapFormat.Command.GRANT) {
      MapLimits.require(
          "the time to live in milliseconds",
          arguments.first(),
          MapLimits.MAX_TIME_TO_LIVE.toMillis());
      requireQuota(LEASE_BYTES);
      LeaseState granted = new LeaseState(index, arguments.first());
      granted.renew();
      leases.put(index, granted);
      return index;
    }
    LeaseState lease = leases.get(arguments.first());
    if (lease == null) {
      return MapFormat.NO_REQUEST;
    }
    Locks.Request request = new Locks.Request(arguments.first(), arguments.second());
    switch (kind) {
      case RENEW -> lease.renew();
      case REVOKE -> revoke(List.of(arguments.first()), index);
      case UNLOCK -> locks.unlock(arguments.name(), request, index);
      default -> {
        if (kind == MapFormat.Command.TRY_LOCK && locks.isHeld(arguments.name())) {
          return MapFormat.NOT_GRANTED;
        }
        MapLimits.require(
            "the length of a lock name", arguments.name().length(), MapLimits.MAX_KEY_LENGTH);
        requireQuota(Locks.requestBytes(arguments.name()));
        locks.lock(arguments.name(), request, index);
        return locks.token(arguments.name(), request);
      }
    }
    return 0;
  }

  private byte[] transact(long index, Transaction transaction) {
    boolean holds = transaction.conditions.stream().allMatch(this::holds);
    List<Operation> branch = holds ? transaction.success : transaction.failure;
    requireWithinLimits(branch);

    List<KeyValue> found = new ArrayList<>();
    boolean existed = false;
    for (Operation operation : branch) {
      KeyValue old = values.get(operation.key);
      existed = old != null;
      if (operation.kind == Operation.Kind.GET) {
        Optional.ofNullable(old).ifPresent(found::add);
      } else if (operation.kind == Operation.Kind.DELETE) {
        delete(operation.key, index);
      } else {
        put(operation, old, index);
      }
    }
    ByteOutput out = new ByteOutput(16);
    out.writeByte(Fields.number(holds ? MapFormat.Verdict.SUCCEEDED : MapFormat.Verdict.FAILED));
    out.writeByte(existed ? 1 : 0);
    writeEntries(out, revision, found);
    return out.toByteArray();
  }

  /** Computes the sizes that a branch would produce, without changing or copying any value. */
  private void requireWithinLimits(List<Operation> branch) {
    Map<String, Integer> writtenSizes = new HashMap<>();
    long growth = 0;
    long resultBytes = 0;
    for (Operation operation : branch) {
      KeyValue stored = values.get(operation.key);
      int before = writtenSizes.getOrDefault(operation.key, stored == null ? 0 : stored.size());
      if (operation.kind == Operation.Kind.GET) {
        resultBytes += before;
        continue;
      } else if (operation.kind == Operation.Kind.APPEND) {
        // Each append copies its whole value, so many of them would multiply the work.
        MapLimits.require("the number of operations in a branch that appends", branch.size(), 1);
      }
      int after = operation.kind == Operation.Kind.DELETE ? 0 : checkedSize(operation, stored);
      writtenSizes.put(operation.key, after);
      growth += chargeFor(after) - chargeFor(before);
    }
    MapLimits.require(
        "the size of the entries that the transaction reads",
        resultBytes,
        MapLimits.MAX_RESULT_BYTES);
    requireQuota(growth);
  }

  /** Returns the size of the entry after a put or an append. */
  private int checkedSize(Operation write, @Nullable KeyValue stored) {
    int valueBytes =
        write.value.length
            + (write.kind == Operation.Kind.APPEND && stored != null ? stored.value().length : 0);
    MapLimits.require("the length of a key", write.key.length(), MapLimits.MAX_KEY_LENGTH);
    MapLimits.require("the size of a value", valueBytes, MapLimits.MAX_VALUE_BYTES);
    if (write.lease != 0 && !leases.containsKey(write.lease)) {
      throw new MapLimits.Violation(
          MapFormat.Verdict.NO_LEASE, "the lease of a key has ended; nothing was changed");
    }
    return KeyValue.sizeOf(write.key, valueBytes);
  }

  /** Returns how much of the quota an entry uses. A size of zero stands for no entry. */
  private static long chargeFor(int size) {
    return size == 0 ? 0 : size + ENTRY_OVERHEAD_BYTES;
  }

  private void requireQuota(long growth) {
    long used = entryBytes + (long) LEASE_BYTES * leases.size() + locks.bytes();
    if (growth > 0 && used + growth > quotaBytes) {
      throw new MapLimits.Violation(
          MapFormat.Verdict.OVER_QUOTA,
          "the map uses "
              + used
              + " bytes of its quota of "
              + quotaBytes
              + ", and cannot grow by "
              + growth
              + ": delete keys, revoke abandoned leases, or call setQuota. Nothing was changed");
    }
  }

  private static void writeEntries(ByteOutput out, long revision, List<KeyValue> entries) {
    out.writeVarint(revision);
    Fields.writeAll(out, entries, entry -> entry.write(out));
  }

  private boolean holds(Condition condition) {
    KeyValue entry = values.get(condition.key);
    return switch (condition.kind) {
      case VALUE -> Arrays.equals(entry == null ? null : entry.value(), condition.value);
      case REVISION -> (entry == null ? 0 : entry.revision()) == condition.number;
      case TOKEN -> condition.number != 0 && locks.token(condition.key) == condition.number;
    };
  }

  private void put(Operation operation, @Nullable KeyValue old, long index) {
    byte[] value = operation.value;
    long lease = operation.lease;
    if (old != null && operation.kind == Operation.Kind.APPEND) {
      value =
          ByteBuffer.allocate(old.value().length + value.length)
              .put(old.value())
              .put(value)
              .array();
      lease = old.lease();
    }
    KeyValue entry =
        new KeyValue(
            operation.key, value, old == null ? index : old.createRevision(), index, lease);
    uncharge(old);
    store(entry);
    record(new ChangeHistory.Change(entry, false, old));
  }

  private void store(KeyValue entry) {
    values.put(entry.key(), entry);
    entryBytes += chargeFor(entry.size());
    if (entry.lease() != 0) {
      Objects.requireNonNull(leases.get(entry.lease())).keys.add(entry.key());
    }
  }

  /** Removes a replaced or deleted entry from the quota and from its lease. */
  private void uncharge(@Nullable KeyValue old) {
    entryBytes -= old == null ? 0 : chargeFor(old.size());
    LeaseState lease = old == null || old.lease() == 0 ? null : leases.get(old.lease());
    if (old != null && lease != null) {
      lease.keys.remove(old.key());
    }
  }

  private void delete(String key, long index) {
    KeyValue old = values.remove(key);
    if (old != null) {
      uncharge(old);
      record(
          new ChangeHistory.Change(
              new KeyValue(key, new byte[0], old.createRevision(), index, 0), true, old));
    }
  }

  private void record(ChangeHistory.Change event) {
    revision = event.entry().revision();
    history.add(event);
  }

  private void revoke(List<Long> ids, long index) {
    for (long id : ids) {
      LeaseState lease = Objects.requireNonNull(leases.remove(id));
      expiries.remove(lease);
      lease.keys.forEach(key -> delete(key, index));
      locks.revoke(id, index);
    }
  }

  @Override
  public boolean hasTimers() {
    return !leases.isEmpty();
  }

  @Override
  public void elapse(long index, long millis) {
    nowMillis += millis;
    // All releases revoke in the order of the ids, because it decides who gets a lock next.
    revoke(
        expiries.stream()
            .takeWhile(lease -> lease.leftMillis() <= 0)
            .map(lease -> lease.id)
            .sorted()
            .toList(),
        index);
  }

  @Override
  public void beginEpoch(long index) {
    revoke(List.copyOf(leases.keySet()), index);
    revision = index;
    history.clear(index);
  }

  @Override
  public Supplier<byte @Nullable []> poll(byte[] query) {
    ByteInput in = Fields.input(query);
    MapFormat.Query kind = Fields.constant(MapFormat.Query.values(), in.readByte());
    MapFormat.Arguments arguments = MapFormat.Arguments.read(in);
    String name = arguments.name();
    return switch (kind) {
      case GET ->
          () -> page(MapFormat.Page.LAST, revision, Stream.ofNullable(values.get(name)).toList());
      case LEASES -> this::listLeases;
      case LIST -> () -> list(name, arguments.after(), arguments.first());
      case WATCH ->
          arguments.first() > revision
              ? () -> new byte[] {ChangeHistory.FUTURE}
              : history.poll(
                  name, arguments.first(), Math.min(arguments.second(), Request.MAX_BYTES));
      case TOKEN -> locks.poll(name, new Locks.Request(arguments.first(), arguments.second()));
    };
  }

  /**
   * Returns one page of a listing. The state at an earlier revision consists of the entries that
   * have not changed since, and of those that the history remembers as replaced.
   *
   * @param after the last key of the previous page
   * @param pinnedRevision the revision of the first page, or 0 to request the first page
   */
  private byte[] list(String prefix, String after, long pinnedRevision) {
    boolean isFirst = pinnedRevision == 0;
    long listedRevision = isFirst ? revision : pinnedRevision;
    if (listedRevision < history.oldestListable() || listedRevision > revision) {
      return page(MapFormat.Page.EXPIRED, listedRevision, List.of());
    }
    String start = isFirst ? prefix : after;
    NavigableMap<String, KeyValue> candidates =
        history.replacedSince(listedRevision, prefix).tailMap(start, isFirst);
    long bytes = 0;
    for (KeyValue entry : values.tailMap(start, isFirst).values()) {
      if (bytes > MapLimits.MAX_RESULT_BYTES || !entry.key().startsWith(prefix)) {
        break;
      } else if (entry.revision() <= listedRevision) {
        candidates.put(entry.key(), entry);
        bytes += entry.size();
      }
    }
    return firstPageOf(candidates.values(), listedRevision);
  }

  private byte[] listLeases() {
    ByteOutput out = new ByteOutput(64);
    Fields.writeAll(
        out,
        leases.entrySet().stream().limit(MapLimits.MAX_LISTED_LEASES).toList(),
        entry -> statusOf(entry.getKey(), entry.getValue()).write(out));
    return out.toByteArray();
  }

  private LeaseStatus statusOf(long id, LeaseState lease) {
    return new LeaseStatus(
        id,
        Duration.ofMillis(lease.timeToLiveMillis),
        Duration.ofMillis(Math.min(lease.timeToLiveMillis, lease.leftMillis())),
        lease.keys.size(),
        locks.countRequests(id));
  }

  private static byte[] firstPageOf(Collection<KeyValue> entries, long revision) {
    List<KeyValue> page = new ArrayList<>();
    long bytes = 0;
    for (KeyValue entry : entries) {
      bytes += entry.size();
      if (bytes > MapLimits.MAX_RESULT_BYTES) {
        return page(MapFormat.Page.MORE, revision, page);
      }
      page.add(entry);
    }
    return page(MapFormat.Page.LAST, revision, page);
  }

  private static byte[] page(MapFormat.Page status, long revision, List<KeyValue> entries) {
    ByteOutput out = new ByteOutput(64);
    out.writeByte(Fields.number(status));
    writeEntries(out, revision, entries);
    return out.toByteArray();
  }

  /** Captures a snapshot. Copying references is enough, because entries are never modified. */
  @Override
  public SnapshotTask snapshot(Path folder) {
    ByteOutput block = new ByteOutput(256);
    block.writeVarint(revision);
    block.writeVarint(quotaBytes);
    history.write(block);
    Fields.writeAll(
        block,
        leases.entrySet(),
        lease -> {
          block.writeVarint(lease.getKey());
          block.writeVarint(lease.getValue().timeToLiveMillis);
          block.writeVarint(lease.getValue().leftMillis());
        });
    locks.write(block);
    List<KeyValue> entries = new ArrayList<>(values.values());

    return () -> {
      try (DataOutputStream out =
          new DataOutputStream(
              new BufferedOutputStream(Files.newOutputStream(folder.resolve(FILE)), 1 << 16))) {
        out.writeInt(FORMAT);
        out.writeInt(entries.size());
        writeBlock(out, block);
        for (KeyValue entry : entries) {
          entry.write(block);
          writeBlock(out, block);
        }
      }
    };
  }

  private static void writeBlock(DataOutputStream out, ByteOutput block) throws IOException {
    out.writeInt(block.size());
    out.write(block.array(), 0, block.size());
    block.clear();
  }

  @Override
  public void restore(Path folder) throws IOException {
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(folder.resolve(FILE))))) {
      int format = in.readInt();
      if (format != FORMAT) {
        throw new IOException(
            "the map was saved in version "
                + format
                + " of its format, but this release supports version "
                + FORMAT);
      }
      int entries = in.readInt();
      ByteInput block = Fields.input(in.readNBytes(in.readInt()));
      revision = block.readVarint();
      appliedIndex = 0;
      quotaBytes = block.readVarint();
      history.restore(block, revision);
      leases.clear();
      expiries.clear();
      for (long left = block.readVarint(); left > 0; left--) {
        long id = block.readVarint();
        LeaseState lease = new LeaseState(id, block.readVarint());
        lease.expireAfter(block.readVarint());
        leases.put(id, lease);
      }
      locks.restore(block);
      values.clear();
      entryBytes = 0;
      for (; entries > 0; entries--) {
        store(KeyValue.read(Fields.input(in.readNBytes(in.readInt()))));
      }
    }
  }
}
