package io.ashlar.raft.engine;

import io.ashlar.network.Cluster;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.storage.MemberRecord;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.RetryingFiles;
import io.ashlar.storage.log.file.StoreKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The verified content of a member's directory. A corrupt directory is set aside, and the member
 * starts with an empty one as a new incarnation.
 *
 * @param snapshot the snapshot that the log refers to, or null
 * @param mayBootstrap false if there is evidence of an earlier group
 * @param temporary the snapshot folder of an in-memory member, which is deleted when the member is
 *     closed, or null for a member with a durable log
 */
record MemberDirectory(
    MemberStorage storage,
    MemberRecord record,
    SnapshotStore snapshots,
    @Nullable Snapshot snapshot,
    boolean mayBootstrap,
    @Nullable Path temporary) {
  static final String FOLDER = "raft";

  /** The folder in which {@link Restoration} builds a directory before renaming it. */
  static final String DRAFT = "raft.new";

  static final String SNAPSHOTS = "snapshots";
  private static final String CORRUPT = "raft.corrupt";
  private static final Logger LOG = LoggerFactory.getLogger(MemberDirectory.class);

  /** Opens the directory, and records this start in it. */
  static MemberDirectory open(RaftSettings settings) {
    try {
      return settings.isInMemory() ? openInMemory(settings) : openOrSetAside(settings);
    } catch (IOException e) {
      throw new StorageException("cannot use the directory of " + settings.label(), e);
    }
  }

  private static MemberDirectory openInMemory(RaftSettings settings) throws IOException {
    Optional<Path> parent = settings.cluster().directory();
    Path folder =
        parent.isPresent()
            ? parent.get().resolve("raft.snapshots")
            : Files.createTempDirectory("raft");
    SnapshotStore.delete(folder);
    MemberRecord record = newRecord(settings).withStart(/* nonce= */ 0);
    return new MemberDirectory(
        MemberStorage.none(),
        record,
        new SnapshotStore(folder),
        /* snapshot= */ null,
        /* mayBootstrap= */ true,
        folder);
  }

  private static MemberDirectory openOrSetAside(RaftSettings settings) throws IOException {
    Path parent = settings.cluster().directory().orElseThrow();
    Path directory = parent.resolve(FOLDER);
    Path quarantine = parent.resolve(CORRUPT);
    StoreKind.NODE.requireNoOtherIn(parent);
    if (!Files.exists(directory)) {
      if (Files.exists(parent.resolve(DRAFT))) {
        throw new StorageException(
            parent.resolve(DRAFT)
                + " is left from an unfinished RaftRecovery: repeat that, or delete this directory to start empty",
            null);
      }
      requireMayStartEmpty(settings.cluster()); // before any file exists that would block a restore
    }
    try {
      return recoverAndRecordStart(
          settings, directory, /* mayBootstrap= */ !Files.exists(quarantine));
    } catch (CorruptionException e) {
      if (settings.cluster().members().size() == 1) {
        throw new CorruptionException(
            directory
                + " is corrupt, and no other member is configured to heal from: list the others, or restore a backup with RaftRecovery",
            e);
      }
      LOG.warn(
          "{} moves its corrupt directory to {}, and gets the state from the others: {}",
          settings.label(),
          quarantine,
          e.getMessage());
      SnapshotStore.delete(quarantine);
      RetryingFiles.rename(directory, quarantine);
      SnapshotStore.fsync(parent);
      return recoverAndRecordStart(settings, directory, /* mayBootstrap= */ false);
    }
  }

  private static MemberDirectory recoverAndRecordStart(
      RaftSettings settings, Path directory, boolean mayBootstrap) throws IOException {
    MemberStorage storage = MemberStorage.open(directory, settings.segmentBytes());
    try {
      settings.observer().opened(storage);
      MemberRecord stored = storage.member();
      if (stored != null) {
        requireOwner(stored, settings.cluster(), directory);
      } else if (Files.exists(directory.resolve(SNAPSHOTS))) {
        throw new CorruptionException("the log in " + directory + " is missing");
      }
      if (storage.stored().lastIndex() == 0) {
        requireMayStartEmpty(settings.cluster());
      }
      MemberRecord record =
          (stored != null ? stored : newRecord(settings)).withStart(settings.random().nextLong());
      storage.write(record);
      storage.sync();
      SnapshotStore snapshots = new SnapshotStore(directory.resolve(SNAPSHOTS));
      long index = storage.stored().snapshotIndex();
      Snapshot newest = index == 0 ? null : snapshots.open(index);
      ReplicatedState state =
          new ReplicatedState(settings.stateMachine(), storage.stored().lastIndex());
      if (newest != null && !state.contains(newest)) {
        snapshots.verify(index); // Only a restore reads the state's files, which can be huge.
      }
      snapshots.deleteUnfinished();
      snapshots.keepOnly(index);
      return new MemberDirectory(
          storage, record, snapshots, newest, mayBootstrap, /* temporary= */ null);
    } catch (Throwable e) {
      storage.close();
      throw e;
    }
  }

  private static void requireMayStartEmpty(Cluster cluster) {
    if (cluster.members().size() == 1 && !cluster.bootstraps()) {
      throw new IllegalStateException(
          cluster.self()
              + " has an empty directory and lists only itself. If it has lost its disk, list the other members. To bootstrap a new cluster, set the bootstrap option (Cluster.withBootstrap)");
    }
  }

  static void requireOwner(MemberRecord stored, Cluster cluster, Path directory) {
    if (!stored.name().equals(cluster.self()) || !stored.cluster().equals(cluster.name())) {
      throw new StorageException(
          "%s belongs to the member %s of the cluster %s, not to %s of %s"
              .formatted(
                  directory, stored.name(), stored.cluster(), cluster.self(), cluster.name()),
          null);
    }
  }

  private static MemberRecord newRecord(RaftSettings settings) {
    Cluster cluster = settings.cluster();
    return MemberRecord.create(
        cluster.name(), cluster.self(), MemberRecord.newId(settings.random()));
  }

  /** Deletes the snapshots of a member without a durable log. */
  static void deleteTemporary(@Nullable Path folder, RetryingFiles.Cleanup cleanup) {
    try {
      SnapshotStore.delete(folder, cleanup);
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("cannot delete {}", folder, e);
    }
  }
}
