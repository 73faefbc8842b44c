package io.ashlar.raft.engine;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.network.Cluster;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.core.Persist;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotReceiver;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.storage.MemberRecord;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.raft.wire.EncodedEntries;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.RetryingFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Writes the directory of the member that bootstraps a restored group: a snapshot at the first
 * index of a new epoch, with a new cluster id and no members. It is built beside the real directory
 * and then renamed, so an interrupted run can be repeated.
 */
public final class Restoration {
  /**
   * An epoch is a number of seconds, and its first index is that number shifted left by this many
   * bits. Its indexes exceed all earlier ones, because no group sustains 2^22 entries per second.
   */
  private static final int EPOCH_SHIFT = 22;

  private static final int PIECE_BYTES = 1 << 20;

  /** The moment from which epochs are counted, in Unix time. */
  private static final long FIRST_SECOND = Instant.parse("2025-01-01T00:00:00Z").getEpochSecond();

  private final Cluster cluster;
  private final InstantSource clock;
  private final Path directory;
  private final Path draft;
  private final RandomGenerator random = new SecureRandom();

  /** Prepares the restoration of a member. */
  public Restoration(Cluster cluster, InstantSource clock) {
    this.cluster = cluster;
    this.clock = clock;
    directory =
        cluster
            .directory()
            .orElseThrow(() -> new IllegalArgumentException(cluster + " must have a directory"))
            .resolve(MemberDirectory.FOLDER);
    draft = directory.resolveSibling(MemberDirectory.DRAFT);
  }

  /** Creates the directory from a backup. */
  public void restore(Path backup) {
    if (Files.exists(directory)) {
      throw new StorageException(
          directory + " exists: stop the member, and move this directory away", null);
    }
    try (InputStream in = Files.newInputStream(backup)) {
      try {
        restore(in);
      } finally {
        SnapshotStore.delete(draft); // A partial draft would keep the member from starting.
      }
    } catch (CorruptionException e) {
      throw new CorruptionException(
          backup + " is not an intact backup; use another one: " + e.getMessage(), e);
    } catch (IOException e) {
      throw new StorageException("cannot restore " + backup + " to " + directory, e);
    }
  }

  private void restore(InputStream in) throws IOException {
    SnapshotStore store = newStore();
    SnapshotReceiver receiver = store.receive();
    for (byte[] piece = in.readNBytes(PIECE_BYTES);
        piece.length > 0;
        piece = in.readNBytes(PIECE_BYTES)) {
      receiver.write(ByteBuffer.wrap(piece));
    }
    Snapshot old = receiver.complete();
    Path state = store.begin();
    RetryingFiles.delete(state);
    RetryingFiles.rename(old.state(), state);
    // A durable state machine can contain entries beyond its snapshot's index, so we skip one
    // epoch as a margin.
    long maxIndexOrTerm = Math.max(old.mark().index(), old.mark().term()) + (1L << EPOCH_SHIFT);
    finish(store, state, old.membership(), maxIndexOrTerm);
    install();
  }

  /** Rewrites the directory of a survivor. */
  public void recover(StateMachine machine) {
    Path old = directory.resolveSibling("raft.old");
    try {
      if (Files.notExists(directory) && Files.exists(old) && Files.exists(draft)) {
        install(); // An earlier run was interrupted between its two renames.
        return;
      }
      try (MemberStorage storage = MemberStorage.open(directory, Tuning.DEFAULTS.segmentBytes())) {
        MemberRecord record = storage.member();
        StoredState stored = storage.stored();
        long last = stored.lastIndex();
        if (record == null || last == 0) {
          throw new StorageException(
              directory + " has no log: recover a member that has kept its disk", null);
        }
        MemberDirectory.requireOwner(record, cluster, directory);
        ReplicatedState replayed = replay(storage, machine);

        SnapshotStore store = newStore();
        Path state = store.begin();
        machine.snapshot(state).write();
        long maxIndexOrTerm = Math.max(Math.max(last, stored.term()), replayed.storedIndex());
        finish(store, state, replayed.membership(), maxIndexOrTerm);
      }
      SnapshotStore.delete(old);
      RetryingFiles.rename(directory, old);
      install();
    } catch (IOException e) {
      throw new StorageException("cannot recover " + directory, e);
    }
  }

  private ReplicatedState replay(MemberStorage storage, StateMachine machine) throws IOException {
    long index = storage.stored().snapshotIndex();
    long last = storage.stored().lastIndex();
    ReplicatedState state = new ReplicatedState(machine, last);
    if (index > 0) {
      SnapshotStore store = new SnapshotStore(directory.resolve(MemberDirectory.SNAPSHOTS));
      // Always verify, because the new snapshot would give a corrupt table a valid checksum.
      state.restore(store.verify(index));
    }
    while (index < last) {
      for (Entry entry : storage.read(index + 1, last, PIECE_BYTES)) {
        state.apply(entry);
        index++;
      }
    }
    return state;
  }

  private SnapshotStore newStore() throws IOException {
    SnapshotStore.delete(draft);
    return new SnapshotStore(draft.resolve(MemberDirectory.SNAPSHOTS));
  }

  private void finish(SnapshotStore store, Path state, Membership old, long maxIndexOrTerm)
      throws IOException {
    long epoch =
        Math.max(
            (maxIndexOrTerm >>> EPOCH_SHIFT) + 1,
            clock.instant().getEpochSecond() - FIRST_SECOND + 1);
    long start = epoch << EPOCH_SHIFT;
    long clusterId = random.nextLong() | 1; // never NO_CLUSTER_ID
    Membership empty = new Membership(clusterId, old.version(), List.of());
    ReplicatedState.writeEpoch(state, empty, start);
    SnapshotMark mark =
        store.complete(state, random.nextLong(), /* index= */ start, /* term= */ start).mark();
    store.keepOnly(start);
    try (MemberStorage storage = MemberStorage.open(draft, Tuning.DEFAULTS.segmentBytes())) {
      storage.write(
          MemberRecord.create(cluster.name(), cluster.self(), MemberRecord.newId(random)));
      storage.write(
          new Persist(/* number= */ 1, /* term= */ start, NO_MEMBER, mark, List.of()),
          EncodedEntries.of(List.of()));
      storage.sync();
    }
  }

  private void install() throws IOException {
    RetryingFiles.rename(draft, directory);
    SnapshotStore.fsync(directory.toAbsolutePath().getParent());
  }
}
