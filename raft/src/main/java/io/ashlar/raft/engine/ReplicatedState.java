package io.ashlar.raft.engine;

import io.ashlar.raft.DurableStateMachine;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.TimedStateMachine;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.SessionCommand;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.LongAdder;

/**
 * Everything that the log determines: the application's state machine, the sessions and the
 * membership. Confined to the state machine thread, except where a method says otherwise.
 */
public final class ReplicatedState {
  private static final byte[] NO_RESULT = new byte[0];

  private final StateMachine machine;
  private Sessions sessions = new Sessions();
  private Membership membership = Membership.NONE;

  /** The last entry that has changed the state machine. */
  private long changedIndex;

  /**
   * The last entry that a durable state machine already contains. Entries up to this index are
   * committed, and are skipped instead of applied. They were applied before the restart, or came
   * with a snapshot that included later commands. Read by any thread.
   */
  private volatile long storedIndex;

  /**
   * Whether a durable state machine was ahead of the log when this member started. Such a state may
   * belong to another group, so it is cleared or replaced with a snapshot before any entry is
   * applied.
   */
  private boolean isOrphaned;

  private final LongAdder commands = new LongAdder();
  private volatile boolean needsTime;

  /**
   * Wraps a state machine.
   *
   * @param lastIndex the last entry of the member's log
   */
  ReplicatedState(StateMachine machine, long lastIndex) {
    this.machine = machine;
    long applied = durableIndex();
    isOrphaned = applied > lastIndex;
    storedIndex = isOrphaned ? 0 : applied;
  }

  private long durableIndex() {
    return machine instanceof DurableStateMachine durable ? durable.appliedIndex() : 0;
  }

  StateMachine machine() {
    return machine;
  }

  Membership membership() {
    return membership;
  }

  boolean isOrphaned() {
    return isOrphaned;
  }

  /**
   * Returns whether the state machine is ahead of an entry, so that no snapshot may be taken.
   * Called by any thread.
   */
  boolean isAheadOf(long index) {
    return storedIndex > index;
  }

  /** Returns whether sessions or timers are running. Called by any thread. */
  boolean needsTime() {
    return needsTime;
  }

  /** Updates {@link #needsTime}, after a batch of entries. */
  void publish() {
    needsTime =
        !sessions.isEmpty() || (machine instanceof TimedStateMachine timed && timed.hasTimers());
  }

  /** Returns how many commands were applied. Called by any thread. */
  long commands() {
    return commands.sum();
  }

  Reply apply(Entry entry) throws IOException {
    if (isOrphaned && machine instanceof DurableStateMachine durable) {
      durable.clear();
      isOrphaned = false;
    }
    long index = entry.index();
    if (entry.hasCommand()) {
      return execute(index, entry.command());
    } else if (entry.type() == Entry.Type.SESSION) {
      return sessions.apply(
          index, SessionCommand.decode(entry.command()), command -> execute(index, command));
    } else if (entry.type() == Entry.Type.MEMBERSHIP) {
      setMembership(Membership.decode(entry.command()));
    } else if (entry.type() == Entry.Type.TIME) {
      elapse(index, ByteBuffer.wrap(entry.command()).getInt());
    }
    return Reply.ok(index, NO_RESULT);
  }

  private Reply execute(long index, byte[] command) {
    changedIndex = index;
    if (index <= storedIndex) {
      return Sessions.LOST;
    }
    byte[] result = machine.apply(index, command);
    commands.increment();
    return Reply.ok(index, result == null || result.length == 0 ? NO_RESULT : result.clone());
  }

  private void elapse(long index, long millis) {
    sessions.elapse(millis);
    if (machine instanceof TimedStateMachine timed && (index <= storedIndex || timed.hasTimers())) {
      changedIndex = index;
      if (index > storedIndex) {
        timed.elapse(index, millis);
      }
    }
  }

  private void setMembership(Membership next) {
    if (next.version() > NoState.VERSION && machine instanceof NoState) {
      throw new IllegalStateException("the group has a state, but this member " + NoState.MISSING);
    } else if (next.version() > machine.version()) {
      throw new IllegalStateException(
          "the group has version %d, and this release of %s supports only %d: upgrade it"
              .formatted(next.version(), machine.getClass().getName(), machine.version()));
    }
    membership = next;
  }

  /** Begins a snapshot. */
  SnapshotTask snapshot(Path folder) throws IOException {
    SnapshotTask task = machine.snapshot(folder);
    byte[] group = encode(membership, changedIndex, /* beginsEpoch= */ false, sessions);
    return () -> {
      task.write();
      Files.write(SnapshotStore.groupBeside(folder), group);
    };
  }

  /**
   * Writes the group file for the first snapshot of a restored group (see {@link Restoration}).
   * That snapshot has no sessions.
   */
  public static void writeEpoch(Path folder, Membership membership, long index) throws IOException {
    Files.write(
        SnapshotStore.groupBeside(folder),
        encode(membership, index, /* beginsEpoch= */ true, new Sessions()));
  }

  private static byte[] encode(
      Membership membership, long changedIndex, boolean beginsEpoch, Sessions sessions)
      throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    byte[] members = membership.encode();
    out.writeInt(members.length);
    out.write(members);
    out.writeLong(changedIndex);
    out.writeBoolean(beginsEpoch);
    sessions.write(out);
    return bytes.toByteArray();
  }

  /** Returns whether a durable state machine contains a snapshot, so that it is not restored. */
  boolean contains(Snapshot snapshot) throws IOException {
    try (DataInputStream in = readGroup(snapshot)) {
      in.skipNBytes(in.readInt()); // the membership
      return containsChangesUpTo(in.readLong());
    }
  }

  private boolean containsChangesUpTo(long index) {
    return storedIndex > 0 && storedIndex >= index;
  }

  private static DataInputStream readGroup(Snapshot snapshot) throws IOException {
    return new DataInputStream(new BufferedInputStream(Files.newInputStream(snapshot.group())));
  }

  /** Replaces the state. A durable state machine that contains the snapshot is left alone. */
  void restore(Snapshot snapshot) throws IOException {
    boolean beginsEpoch;
    try (DataInputStream in = readGroup(snapshot)) {
      setMembership(Membership.decode(in.readNBytes(in.readInt())));
      changedIndex = in.readLong();
      beginsEpoch = in.readBoolean();
      sessions = Sessions.read(in);
    }
    if (!containsChangesUpTo(changedIndex)) {
      isOrphaned = false;
      machine.restore(snapshot.state());
      if (beginsEpoch) {
        machine.beginEpoch(snapshot.mark().index());
      }
      storedIndex = durableIndex();
    }
  }

  /** Returns the last entry that a durable state machine contained when it was last restored. */
  long storedIndex() {
    return storedIndex;
  }
}
