package io.ashlar.kv.storage;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.KvException;
import io.ashlar.kv.memory.Watermark;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.version.Cell;
import io.ashlar.network.Cluster;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Shards in an {@link LsmStore}. All changes between two commits are one atomic batch.
 *
 * <p>The trees are stored, so that a start reads no cells. Rewriting a tree with each batch would
 * cost more than the cells. So a batch appends only its changed leaves to a <i>journal</i>, and an
 * occasional <i>checkpoint</i> rewrites the trees and starts the journal again. Both are in the
 * same batches as the cells, so trees and cells agree after any crash.
 *
 * <p>A commit has up to four steps: {@link #write}, {@link #beginForce}, {@link #force} and {@link
 * #onForced}. Only the force may run in another thread, while the shards are read and changed.
 */
public final class DiskStore implements ShardStore {
  /** Must also be the default of the engine, which maps its log only for buffered writes. */
  public static final WriteOptions BUFFERED =
      WriteOptions.ofDefaults().with(Durability.OS_BUFFERED);

  // The keys of the node's own records begin with the reserved bucket id 0.
  private static final byte[] RECORD = {0, 0, 0, 0, 'r'};
  private static final byte[] TOPOLOGY = {0, 0, 0, 0, 't'};
  private static final byte[] CHECKPOINT = {0, 0, 0, 0, 'c'};
  private static final byte[] SHARDS = {0, 0, 0, 0, 's'};
  private static final byte[] JOURNAL = {0, 0, 0, 0, 'j'};
  private static final int MAX_JOURNAL_ENTRIES = 1 << 13;
  private static final int MAX_JOURNAL_BYTES = 1 << 23;

  /** The memory of a larger batch is not kept for the next one. */
  private static final int MAX_REUSED_BYTES = 1 << 20;

  /** The deleted shards of a bucket get a compaction of their own only from this size on. */
  private static final int MIN_COMPACTED_BYTES = 1 << 22;

  /** The disk is measured again after this many bytes, and at each heartbeat. */
  private static final int MEASURE_INTERVAL_BYTES = 1 << 20;

  /** A full disk is compacted in ranges of about this size, so that each copy fits. */
  private static final long RANGE_BYTES = DiskSpace.MAX_COMPACTION_BYTES / 4;

  /** A range is worth compacting once its ratio of live to dead bytes falls to this value. */
  private static final int GARBAGE_RATIO = 32;

  private static final int MIN_GARBAGE_BYTES = 1 << 16;

  /** Marks a removed key in {@link #uncommitted}. A real cell is never empty. */
  private static final byte[] REMOVED = {};

  private final LsmStore store;
  private final DiskSpace space;
  private final RecentCells recent;
  private final SortedMap<byte[], DiskShard> shards = new TreeMap<>(Arrays::compareUnsigned);
  private DirectoryRecord record;

  private WriteBatch batch = new WriteBatch();
  private final Map<ByteBuffer, byte[]> uncommitted = new HashMap<>();
  private final List<DiskShard> changed = new ArrayList<>();

  /**
   * The parts that have changed since the last {@link #beginForce}: keys, shards whose counters
   * have risen, and this store for the topology and the node's record.
   */
  private Set<Object> unforced = new HashSet<>();

  /** The parts that the running force makes durable. */
  private Set<Object> forcing = Set.of();

  /** The size of the deleted shards that still await a compaction, by bucket id. */
  private final Map<Integer, Long> deleted = new TreeMap<>();

  private long liveBytes;
  private long unmeasuredBytes;
  private boolean needsSync;
  private boolean hasDeletedShards;

  private long checkpoint;
  private int journalEntries;
  private long journalBytes;

  /**
   * Reads the trees of an open store, and records this start in it.
   *
   * @throws KvException if the store belongs to another node
   */
  public DiskStore(
      LsmStore store, DiskSpace space, Cluster cluster, String bootId, long cacheBytes) {
    this.store = store;
    this.space = space;
    this.recent = new RecentCells(cacheBytes);
    byte[] stored = store.get(RECORD);
    DirectoryRecord last =
        stored == null
            ? new DirectoryRecord(
                cluster.name(),
                cluster.self(),
                NO_INCARNATION,
                NO_INCARNATION,
                /* bootId= */ "",
                /* isClosed= */ true)
            : DirectoryRecord.decode(stored);
    if (!last.name().equals(cluster.self()) || !last.cluster().equals(cluster.name())) {
      throw new KvException(
          "%s belongs to the node %s of the cluster %s, not to %s of %s"
              .formatted(
                  cluster.directory().orElseThrow(),
                  last.name(),
                  last.cluster(),
                  cluster.self(),
                  cluster.name()));
    }
    readTrees();
    shards.values().forEach(DiskShard::countBytes);
    // The amount of garbage is not stored, so assume that every shard is worth compacting.
    shards.values().forEach(shard -> shard.garbageBytes = RANGE_BYTES);
    measure();
    record = last.started(bootId);
    writeRecord();
    commit();
  }

  /** Returns whether a store is empty or has this format. */
  public static boolean isReadable(LsmStore store) {
    if (store.get(RECORD) != null) {
      return true;
    }
    try (LsmIterator keys = store.iterator()) {
      keys.seekToFirst();
      return !keys.isValid();
    }
  }

  private void readTrees() {
    try (LsmIterator states = store.iterator(ReadOptions.ofDefaults().prefix(SHARDS))) {
      for (states.seekToFirst(); states.isValid(); states.next()) {
        byte[] key = states.key();
        shard(Arrays.copyOfRange(key, SHARDS.length, key.length))
            .readState(Fields.input(states.value()));
      }
    }
    byte[] number = store.get(CHECKPOINT);
    checkpoint = number == null ? 0 : Fields.input(number).readVarint();
    for (byte[] entry; (entry = store.get(journalKey())) != null; journalEntries++) {
      ByteInput in = Fields.input(entry);
      if (in.readVarint() != checkpoint) {
        break; // from before the checkpoint
      }
      while (in.remaining() > 0) {
        DiskShard shard = shard(Fields.readArray(in));
        shard.readState(in);
        shard.isInJournal = true;
      }
    }
  }

  private byte[] journalKey() {
    return ByteBuffer.allocate(JOURNAL.length + Integer.BYTES)
        .put(JOURNAL)
        .putInt(journalEntries)
        .array();
  }

  private static byte[] concat(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  private DiskShard shard(byte[] prefix) {
    return shards.computeIfAbsent(prefix, DiskShard::new);
  }

  /** Returns the encoded topology that was stored last, or null. */
  public byte @Nullable [] topology() {
    return store.get(TOPOLOGY);
  }

  /** Stores a topology with the next commit. */
  public void putTopology(byte[] topology) {
    batch.put(TOPOLOGY, topology);
    unforced.add(this);
    needsSync = true;
  }

  @Override
  public Shard open(int bucket, int partition, BucketStorage storage) {
    DiskShard shard = shard(KeyLayout.prefix(bucket, partition));
    shard.isSynced = storage == BucketStorage.SYNC;
    return shard;
  }

  @Override
  public void retain(Set<Shard> kept) {
    for (DiskShard shard : List.copyOf(shards.values())) {
      if (!kept.contains(shard)) {
        shards.remove(shard.prefix);
        changed.remove(shard);
        liveBytes -= shard.countedBytes;
        if (shard.bytes() > 0) {
          batch.deleteRange(shard.prefix, endOf(shard));
          deleted.merge(KeyLayout.bucket(shard.prefix), shard.bytes(), Long::sum);
        }
        batch.delete(concat(SHARDS, shard.prefix));
        hasDeletedShards = true;
      }
    }
  }

  @Override
  public boolean fits(long bytes, Watermark watermark) {
    return bytes <= Integer.MAX_VALUE
        && space.fits(bytes + unmeasuredBytes + batch.sizeBytes(), watermark);
  }

  /** Checks the free space of the disk. */
  public void measure() {
    space.measure(liveBytes);
    unmeasuredBytes = 0;
  }

  @Override
  public long lastCompleteIncarnation(BucketStorage storage) {
    return storage == BucketStorage.SYNC ? record.synced() : record.buffered();
  }

  @Override
  public void markComplete(long incarnation) {
    record = record.complete(incarnation);
    writeRecord();
  }

  private void writeRecord() {
    batch.put(RECORD, record.encode());
    unforced.add(this);
    needsSync = true;
  }

  /** Returns the size of the changes since the last commit. */
  public int uncommittedBytes() {
    return batch.sizeBytes();
  }

  /** Returns the number of cells that have changed since the last commit. */
  public int uncommittedCells() {
    return uncommitted.size();
  }

  /** Runs all steps of a commit in this thread. */
  public void commit() {
    write();
    if (beginForce()) {
      force();
      onForced();
    }
  }

  /**
   * Returns whether the written changes need a force. If not, they count as committed. The previous
   * force must have succeeded.
   */
  public boolean beginForce() {
    boolean isNeeded = needsSync;
    needsSync = false;
    if (!unforced.isEmpty()) {
      forcing = isNeeded ? unforced : Set.of();
      unforced = new HashSet<>();
    }
    return isNeeded;
  }

  /** Makes all written changes survive a power loss. Called by any thread. */
  public void force() {
    store.write(new WriteBatch(), WriteOptions.sync());
  }

  /** Counts the changes up to the last {@link #beginForce} as committed. */
  public void onForced() {
    forcing = Set.of();
  }

  private boolean isCommitted(Object part) {
    return !unforced.contains(part) && !forcing.contains(part);
  }

  /**
   * Hands all changes to the operating system. After an exception they remain, and the next call
   * tries again.
   */
  @SuppressWarnings("ByteBufferBackingArray") // each key wraps a whole array
  public void write() {
    if (hasDeletedShards
        || journalEntries >= MAX_JOURNAL_ENTRIES
        || journalBytes >= MAX_JOURNAL_BYTES) {
      addCheckpoint();
    } else if (!changed.isEmpty()) {
      addJournalEntry();
    }
    if (batch.count() == 0) {
      return;
    }
    writeBatch();
    if (hasDeletedShards) {
      recent.clear();
    } else {
      uncommitted.forEach(
          (key, cell) -> recent.put(key.array(), cell.length == 0 ? null : Cell.of(cell)));
    }
    uncommitted.clear();
    hasDeletedShards = false;
    if (batch.sizeBytes() > MAX_REUSED_BYTES) {
      batch = new WriteBatch();
    } else {
      batch.clear();
    }
  }

  private void writeBatch() {
    try {
      store.write(batch, BUFFERED);
    } catch (StorageException e) {
      // The disk may have filled up since it was measured.
      if (!space.tryReleaseReserve()) {
        throw e;
      }
      store.write(batch, BUFFERED);
    }
    unmeasuredBytes += batch.sizeBytes();
    if (unmeasuredBytes >= MEASURE_INTERVAL_BYTES) {
      measure();
    }
  }

  /**
   * Returns a blocking task that frees the space of deleted and overwritten values in one range of
   * shards, or null if that is not worthwhile or has no room. Call this after a commit.
   */
  public @Nullable Runnable takeGarbageCompaction() {
    List<DiskShard> range = new ArrayList<>();
    long rangeBytes = 0;
    long garbageBytes = 0;
    for (Iterator<DiskShard> rest = shards.values().iterator(); rest.hasNext(); ) {
      DiskShard shard = rest.next();
      range.add(shard);
      rangeBytes += shard.bytes();
      garbageBytes += shard.garbageBytes;
      if (rangeBytes >= RANGE_BYTES || !rest.hasNext()) {
        if (garbageBytes >= Math.max(MIN_GARBAGE_BYTES, rangeBytes / GARBAGE_RATIO)
            && space.hasRoomFor(rangeBytes)) {
          range.forEach(compacted -> compacted.garbageBytes = 0);
          byte[] from = range.get(0).prefix;
          byte[] to = endOf(shard);
          return () -> store.compactRange(from, to);
        }
        range.clear();
        rangeBytes = 0;
        garbageBytes = 0;
      }
    }
    return null;
  }

  private static byte[] endOf(Shard shard) {
    return KeyLayout.prefix(KeyLayout.bucket(shard.prefix), KeyLayout.partition(shard.prefix) + 1);
  }

  /**
   * Returns a blocking task that frees the space of deleted shards, or null. An idle store would
   * keep it indefinitely. Call this after a commit.
   */
  public @Nullable Runnable takeCompaction() {
    if (deleted.isEmpty()) {
      return null;
    }
    deleted.values().removeIf(bytes -> bytes < MIN_COMPACTED_BYTES);
    List<Integer> buckets = List.copyOf(deleted.keySet());
    deleted.clear();
    return buckets.isEmpty()
        ? null
        : () ->
            buckets.forEach(
                id -> store.compactRange(KeyLayout.prefix(id, 0), KeyLayout.prefix(id + 1, 0)));
  }

  private void addJournalEntry() {
    ByteOutput out = new ByteOutput(48 * changed.size());
    out.writeVarint(checkpoint);
    for (DiskShard shard : changed) {
      out.writeArray(shard.prefix);
      shard.writeState(out, shard.changedLeaves);
    }
    batch.put(journalKey(), out.toByteArray());
    journalEntries++;
    journalBytes += out.size();
    forgetChanges();
  }

  private void addCheckpoint() {
    for (DiskShard shard : shards.values()) {
      if (shard.isInJournal) {
        BitSet used = new BitSet();
        IntStream.range(0, MerkleTree.LEAVES)
            .filter(leaf -> shard.tree.leaf(leaf) != 0)
            .forEach(used::set);
        batch.put(concat(SHARDS, shard.prefix), Fields.encode(out -> shard.writeState(out, used)));
        shard.isInJournal = false;
      }
    }
    checkpoint++;
    batch.put(CHECKPOINT, Fields.encode(out -> out.writeVarint(checkpoint)));
    journalEntries = 0;
    journalBytes = 0;
    forgetChanges();
  }

  private void forgetChanges() {
    for (DiskShard shard : changed) {
      shard.changedLeaves.clear();
      shard.isChanged = false;
    }
    changed.clear();
  }

  /** Syncs everything, so that the next start can rely on it. The {@link LsmStore} stays open. */
  public void end() {
    record = record.closed();
    writeRecord();
    addCheckpoint();
    commit();
  }

  private final class DiskShard extends Shard {
    final BitSet changedLeaves = new BitSet(0);
    boolean isSynced;

    /** Whether the shard has changed since the last commit. */
    boolean isChanged;

    /** Whether the shard has changed since the last checkpoint. */
    boolean isInJournal;

    /** This shard's part of {@link #liveBytes}. */
    long countedBytes;

    DiskShard(byte[] prefix) {
      super(prefix);
    }

    @Override
    public CellTable tableOf(byte[] key) {
      return recent.table();
    }

    @Override
    public @Nullable Cell get(byte[] key) {
      if (hasDeletedShards) {
        write(); // This shard may be the successor of a deleted one.
      }
      if (tree.leaf(KeyLayout.leaf(key)) == 0) {
        return null;
      }
      byte[] bytes = uncommitted.isEmpty() ? null : uncommitted.get(ByteBuffer.wrap(key));
      Cell cached = bytes == null ? recent.get(key) : null;
      if (cached != null) {
        return cached;
      }
      bytes = bytes == null ? store.get(key) : bytes;
      return bytes == null || bytes.length == 0 ? null : Cell.of(bytes);
    }

    @Override
    void set(byte[] key, @Nullable Cell cell) {
      byte[] bytes = cell == null ? REMOVED : cell.toByteArray();
      if (cell == null) {
        batch.delete(key);
      } else {
        batch.put(key, bytes);
      }
      ByteBuffer wrapped = ByteBuffer.wrap(key);
      uncommitted.put(wrapped, bytes);
      unforced.add(wrapped);
      changedLeaves.set(KeyLayout.leaf(key));
      countBytes();
      markChanged();
    }

    void countBytes() {
      liveBytes += bytes() - countedBytes;
      countedBytes = bytes();
    }

    @Override
    public boolean isCommitted(byte[] key) {
      DiskStore owner = DiskStore.this;
      return (unforced.isEmpty() && forcing.isEmpty())
          || (owner.isCommitted(owner)
              && owner.isCommitted(this)
              && owner.isCommitted(ByteBuffer.wrap(key)));
    }

    @Override
    void onCountersRaised() {
      unforced.add(this);
      markChanged();
    }

    private void markChanged() {
      needsSync |= isSynced;
      isInJournal = true;
      if (!isChanged) {
        isChanged = true;
        changed.add(this);
      }
    }

    /** All leaves share one iterator, because a new one reads a block of every sorted run. */
    @Override
    public boolean scan(BitSet leaves, byte[] after, Visitor visitor) {
      if (leaves.stream().allMatch(leaf -> tree.leaf(leaf) == 0)) {
        return true;
      } else if (hasDeletedShards || changedLeaves.intersects(leaves) || changed.isEmpty()) {
        write(); // Without changes this is free, unless an earlier write has failed.
      }
      ReadOptions range =
          ReadOptions.ofDefaults().from(startOf(leaves.nextSetBit(0))).to(startOf(leaves.length()));
      try (LsmIterator cells = store.iterator(range.fillCache(false))) {
        // Appending a zero byte yields the smallest greater key.
        cells.seek(Arrays.copyOf(after, after.length + 1));
        while (cells.isValid()) {
          byte[] key = cells.key();
          if (!leaves.get(KeyLayout.leaf(key))) {
            cells.seek(startOf(leaves.nextSetBit(KeyLayout.leaf(key))));
          } else if (visitor.visit(key, Cell.of(cells.value()))) {
            cells.next();
          } else {
            return false;
          }
        }
      }
      return true;
    }

    private byte[] startOf(int leaf) {
      return leaf == MerkleTree.LEAVES ? endOf(this) : concat(prefix, new byte[] {(byte) leaf});
    }
  }
}
