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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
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
 * MapStateMachine store = new MapStateMachine();
 * RaftNode node = RaftNode.builder(cluster).stateMachine(store).build();
 * ReplicatedMap map = ReplicatedMap.of(node, store);
 * }</pre>
 *
 * <p>The state is in memory, so it suits configuration and coordination, not bulk data. A revision
 * is the index of the entry that made a change. Confined to the thread of the state machine.
 */
public final class MapStateMachine implements TimedStateMachine {
  private static final String FILE = "map";
  private static final int FORMAT = 2;

  private final NavigableMap<String, KeyValue> values = new TreeMap<>();
  private final SortedMap<Long, Grant> leases = new TreeMap<>();
  private final Locks locks = new Locks();
  private final ChangeHistory history = new ChangeHistory();
  private long revision;
  private long appliedIndex;

  /** A lease. */
  private static final class Grant {
    final long millis;
    final SortedSet<String> keys = new TreeSet<>();
    long leftMillis;

    Grant(long millis) {
      this.millis = millis;
      renew();
    }

    /** The next step of the time may have begun before the renewal, so it must not count. */
    void renew() {
      leftMillis = millis + MAX_STEP_MILLIS;
    }
  }

  /** Creates an empty store. */
  public MapStateMachine() {}

  @Override
  public int versionOf(byte[] command) {
    ByteInput in = Fields.input(command);
    Object unused =
        commandOf(in) == MapFormat.Command.TRANSACT
            ? Transaction.read(in)
            : MapFormat.Arguments.read(in);
    if (in.remaining() > 0) {
      throw new IllegalArgumentException("a command has " + in.remaining() + " bytes too many");
    }
    return 1;
  }

  private static MapFormat.Command commandOf(ByteInput in) {
    return Fields.constant(MapFormat.Command.values(), in.readByte());
  }

  /** An unknown command stops this member: skipping it would make the replicas differ. */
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
    return kind == MapFormat.Command.TRANSACT
        ? transact(index, Transaction.read(in))
        : MapFormat.encode(apply(index, kind, MapFormat.Arguments.read(in)));
  }

  private long apply(long index, MapFormat.Command kind, MapFormat.Arguments arguments) {
    if (kind == MapFormat.Command.GRANT) {
      leases.put(index, new Grant(arguments.first()));
      return index;
    }
    Grant lease = leases.get(arguments.first());
    if (lease == null) {
      return MapFormat.NO_REQUEST;
    }
    Locks.Request request = new Locks.Request(arguments.first(), arguments.second());
    switch (kind) {
      case RENEW -> lease.renew();
      case REVOKE -> revoke(List.of(arguments.first()), index);
      case UNLOCK -> locks.unlock(arguments.name(), request, index);
      default -> {
        if (kind == MapFormat.Command.TRY_LOCK && locks.token(arguments.name()) != 0) {
          return 0;
        }
        locks.lock(arguments.name(), request, index);
        return locks.token(arguments.name(), request);
      }
    }
    return 0;
  }

  private byte[] transact(long index, Transaction transaction) {
    boolean holds = transaction.conditions.stream().allMatch(this::holds);
    List<Operation> branch = holds ? transaction.success : transaction.failure;
    for (Operation operation : branch) {
      KeyValue old = operation.kind == Operation.Kind.APPEND ? values.get(operation.key) : null;
      if (operation.lease != 0 && !leases.containsKey(operation.lease)) {
        return new byte[] {Fields.number(MapFormat.Verdict.NO_LEASE)};
      } else if (old != null && old.value().length + operation.value.length > Request.MAX_BYTES) {
        return new byte[] {Fields.number(MapFormat.Verdict.TOO_LONG)};
      }
    }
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
    writeEntries(out, found);
    return out.toByteArray();
  }

  private void writeEntries(ByteOutput out, List<KeyValue> entries) {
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
    detach(old);
    store(entry);
    record(new WatchEvent(entry, false));
  }

  private void store(KeyValue entry) {
    values.put(entry.key(), entry);
    if (entry.lease() != 0) {
      Objects.requireNonNull(leases.get(entry.lease())).keys.add(entry.key());
    }
  }

  private void detach(@Nullable KeyValue old) {
    Grant lease = old == null || old.lease() == 0 ? null : leases.get(old.lease());
    if (old != null && lease != null) {
      lease.keys.remove(old.key());
    }
  }

  private void delete(String key, long index) {
    KeyValue old = values.remove(key);
    if (old != null) {
      detach(old);
      record(new WatchEvent(new KeyValue(key, new byte[0], old.createRevision(), index, 0), true));
    }
  }

  private void record(WatchEvent event) {
    revision = event.entry().revision();
    history.add(event);
  }

  private void revoke(List<Long> ids, long index) {
    for (long id : ids) {
      Objects.requireNonNull(leases.remove(id)).keys.forEach(key -> delete(key, index));
    }
    if (!ids.isEmpty()) {
      locks.revoke(lease -> !leases.containsKey(lease), index);
    }
  }

  @Override
  public boolean hasTimers() {
    return !leases.isEmpty();
  }

  @Override
  public void elapse(long index, long millis) {
    List<Long> expired = new ArrayList<>();
    leases.forEach((id, lease) -> {
      lease.leftMillis -= millis;
      if (lease.leftMillis <= 0) {
        expired.add(id);
      }
    });
    revoke(expired, index);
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
      case GET -> () -> page(Stream.ofNullable(values.get(name)).iterator(), name, Long.MAX_VALUE);
      case LIST ->
          () -> {
            boolean isFirst = arguments.first() == 0;
            return page(
                values.tailMap(isFirst ? name : arguments.after(), isFirst).values().iterator(),
                name,
                arguments.second());
          };
      case WATCH -> history.poll(name, arguments.first(), arguments.second());
      case TOKEN ->
          () -> {
            long token =
                locks.token(name, new Locks.Request(arguments.first(), arguments.second()));
            return token == 0 ? null : MapFormat.encode(token);
          };
    };
  }

  /** Encodes the leading entries with a prefix, at least one, and whether more follow. */
  private byte[] page(Iterator<KeyValue> entries, String prefix, long maxBytes) {
    List<KeyValue> page = new ArrayList<>();
    boolean hasMore = false;
    for (long bytes = 0; !hasMore && entries.hasNext(); ) {
      KeyValue entry = entries.next();
      if (!entry.key().startsWith(prefix)) {
        break;
      }
      bytes += entry.size();
      hasMore = bytes > maxBytes && !page.isEmpty();
      if (!hasMore) {
        page.add(entry);
      }
    }
    ByteOutput out = new ByteOutput(64);
    out.writeByte(hasMore ? 1 : 0);
    writeEntries(out, page);
    return out.toByteArray();
  }

  /** Copies references only, because entries are replaced and never changed. */
  @Override
  public SnapshotTask snapshot(Path folder) {
    ByteOutput head = new ByteOutput(256);
    head.writeVarint(revision);
    Fields.writeAll(
        head,
        leases.entrySet(),
        lease -> {
          head.writeVarint(lease.getKey());
          head.writeVarint(lease.getValue().millis);
          head.writeVarint(lease.getValue().leftMillis);
        });
    locks.write(head);
    List<KeyValue> entries = new ArrayList<>(values.values());
    return () -> {
      try (DataOutputStream out =
          new DataOutputStream(
              new BufferedOutputStream(Files.newOutputStream(folder.resolve(FILE)), 1 << 16))) {
        out.writeInt(FORMAT);
        out.writeInt(entries.size());
        writeBlock(out, head);
        for (KeyValue entry : entries) {
          entry.write(head);
          writeBlock(out, head);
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
            "the map was saved in version " + format + " of its format, this is " + FORMAT);
      }
      int entries = in.readInt();
      ByteInput head = Fields.input(in.readNBytes(in.readInt()));
      revision = head.readVarint();
      appliedIndex = 0;
      history.clear(revision);
      leases.clear();
      for (long left = head.readVarint(); left > 0; left--) {
        long id = head.readVarint();
        Grant lease = new Grant(head.readVarint());
        lease.leftMillis = head.readVarint();
        leases.put(id, lease);
      }
      locks.restore(head);
      values.clear();
      for (; entries > 0; entries--) {
        store(KeyValue.read(Fields.input(in.readNBytes(in.readInt()))));
      }
    }
  }
}
