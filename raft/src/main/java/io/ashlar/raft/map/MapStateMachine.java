package io.ashlar.raft.map;

import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state behind a {@link ReplicatedMap}: a map, sessions and locks.
 *
 * <pre>{@code
 * MapStateMachine store = new MapStateMachine();
 * RaftNode node = RaftNode.builder()...stateMachine(store).build();
 * ReplicatedMap client = ReplicatedMap.of(node, store);
 * }</pre>
 *
 * <p>The state is in memory, so it suits configuration and coordination, not bulk data. It belongs
 * to the thread of the state machine.
 */
public final class MapStateMachine implements StateMachine {
  /** How long a session lives without a command of its client. All members must agree on it. */
  static final long LEASE_MILLIS = 10_000;

  private static final String FILE = "map";
  private static final long VERSION = 1;

  private final SortedMap<String, byte[]> values = new TreeMap<>();
  private final Sessions sessions = new Sessions();
  private final Locks locks = new Locks();

  /** Called after locks can have changed their holders. */
  private final List<Runnable> lockListeners = new CopyOnWriteArrayList<>();

  /** Creates an empty store. */
  public MapStateMachine() {}

  @Override
  public byte[] apply(long index, byte[] command) {
    Command decoded;
    try {
      decoded = Command.decode(command);
    } catch (IllegalArgumentException e) {
      // An exception would stop all members, and again at each start, because the log has the
      // bytes.
      return Result.INVALID.encode();
    }
    return execute(index, decoded).encode();
  }

  private Result execute(long index, Command command) {
    switch (command.operation()) {
      case TICK -> {
        List<Long> expired = sessions.tick(command.number(), LEASE_MILLIS);
        expired.forEach(session -> locks.remove(session, index));
        announce(!expired.isEmpty());
        return Result.YES;
      }
      case OPEN -> {
        sessions.open(index);
        return new Result(Result.Status.DONE, index);
      }
      case CLOSE -> {
        sessions.close(command.session());
        locks.remove(command.session(), index);
        announce(true);
        return Result.YES;
      }
      default -> {
        Result known = sessions.begin(command);
        if (known != null) {
          return known;
        }
        Result result = change(index, command);
        sessions.end(command, result);
        announce(command.operation() == Command.Operation.UNLOCK);
        return result;
      }
    }
  }

  private Result change(long index, Command command) {
    String key = command.key();
    byte[] value = command.value();
    byte[] present = values.get(key);
    switch (command.operation()) {
      case PUT -> {
        set(key, value);
        return Result.of(present != null);
      }
      case DELETE -> {
        set(key, null);
        return Result.of(present != null);
      }
      case APPEND -> {
        set(key, concatenate(present, value));
        return Result.of(present != null);
      }
      case COMPARE_AND_SET -> {
        boolean isExpected = Arrays.equals(present, command.expected());
        if (isExpected) {
          set(key, value);
        }
        return Result.of(isExpected);
      }
      case LOCK -> {
        Locks.Request request = new Locks.Request(command.session(), command.sequence());
        return new Result(Result.Status.DONE, locks.lock(key, request, index));
      }
      case UNLOCK -> {
        Locks.Request request = new Locks.Request(command.session(), command.number());
        locks.unlock(key, request, index);
        return Result.YES;
      }
      default -> {
        return Result.YES; // a renewal
      }
    }
  }

  private void set(String key, byte @Nullable [] value) {
    if (value == null) {
      values.remove(key);
    } else {
      values.put(key, value);
    }
  }

  private static byte[] concatenate(byte @Nullable [] first, byte @Nullable [] second) {
    byte[] head = first == null ? new byte[0] : first;
    byte[] tail = second == null ? new byte[0] : second;
    byte[] all = Arrays.copyOf(head, head.length + tail.length);
    System.arraycopy(tail, 0, all, head.length, tail.length);
    return all;
  }

  private void announce(boolean isChanged) {
    if (isChanged) {
      lockListeners.forEach(Runnable::run);
    }
  }

  byte @Nullable [] get(String key) {
    return values.get(key);
  }

  /** Returns the fencing token if a request holds a lock, otherwise 0. */
  long token(String lock, long session, long sequence) {
    return locks.token(lock, new Locks.Request(session, sequence));
  }

  int sessions() {
    return sessions.count();
  }

  void addLockListener(Runnable listener) {
    lockListeners.add(listener);
  }

  void removeLockListener(Runnable listener) {
    lockListeners.remove(listener);
  }

  /** Copies references only, because values are replaced and never changed. */
  @Override
  public SnapshotTask snapshot(Path folder) {
    ByteArrayOutputStream small = new ByteArrayOutputStream();
    StateWriter writer = new StateWriter(small);
    sessions.save(writer);
    locks.save(writer);
    List<Map.Entry<String, byte[]>> entries = new ArrayList<>(values.size());
    values.forEach((key, value) -> entries.add(Map.entry(key, value)));
    return () -> write(folder.resolve(FILE), small.toByteArray(), entries);
  }

  private static void write(Path file, byte[] small, List<Map.Entry<String, byte[]>> entries)
      throws IOException {
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
      StateWriter writer = new StateWriter(out);
      writer.number(VERSION);
      out.write(small);
      writer.number(entries.size());
      for (Map.Entry<String, byte[]> entry : entries) {
        writer.bytes(entry.getKey().getBytes(StandardCharsets.UTF_8));
        writer.bytes(entry.getValue());
      }
    }
  }

  @Override
  public void restore(Path folder) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(folder.resolve(FILE)));
    long version = in.getLong();
    if (version != VERSION) {
      throw new IOException(
          "the map was saved in version " + version + " of its format, this is " + VERSION);
    }
    sessions.restore(in);
    locks.restore(in);
    values.clear();
    for (long count = in.getLong(); count > 0; count--) {
      String key = new String(Command.required(in), StandardCharsets.UTF_8);
      values.put(key, Command.required(in));
    }
    announce(true);
  }
}
