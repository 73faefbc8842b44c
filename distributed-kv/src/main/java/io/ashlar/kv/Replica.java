package io.ashlar.kv;

import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.version.LastWriteWins;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.network.bytes.CodecException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The copies that this node holds. It merges cells into its own, answers with them, and creates new
 * versions. Belongs to the node's thread.
 *
 * <p>Merging is commutative, associative and idempotent, so cells may arrive in any order, several
 * times, and from anyone: from a write, from the repair of a read, or from a node that copies.
 */
final class Replica {
  private static final int MOST_SIBLINGS = 100;

  /** The size of concurrent values together, which travel in one message. */
  private static final int MOST_SIBLING_BYTES = 1 << 24;

  private static final int PAGE_BYTES = 1 << 16;

  private final Neighbours neighbours;
  private final int self;
  private final HybridLogicalClock clock;
  private final InstantSource wallClock;
  private final Messages out;
  private final Safeguards safeguards;
  private final MemoryCells memory;
  private final long memoryActor;
  private final LongSupplier ticker;
  private final long startNanos;

  private final Map<Integer, Keyspace> keyspaces = new HashMap<>();
  private final Prefetcher prefetcher = new Prefetcher();

  /** The bucket of the last access, because the next one is usually to the same. */
  private @Nullable Keyspace recent;

  private @Nullable CellStore disk;
  private long diskActor;

  /** Whether a write was refused that this node should have. */
  private boolean missing;

  Replica(
      Neighbours neighbours,
      int partitions,
      long memoryActor,
      HybridLogicalClock clock,
      InstantSource wallClock,
      LongSupplier ticker,
      Messages out,
      Safeguards safeguards) {
    this.neighbours = neighbours;
    this.self = neighbours.self;
    this.memoryActor = memoryActor;
    this.clock = clock;
    this.wallClock = wallClock;
    this.out = out;
    this.safeguards = safeguards;
    this.memory = new MemoryCells(partitions);
    this.ticker = ticker;
    this.startNanos = ticker.getAsLong();
  }

  /** Adds the cells on disk. */
  void attach(CellStore cells, long actor) {
    disk = cells;
    diskActor = actor;
  }

  void add(Keyspace space) {
    keyspaces.put(space.id, space);
  }

  Collection<Keyspace> keyspaces() {
    return keyspaces.values();
  }

  @Nullable Keyspace keyspace(int bucket) {
    Keyspace space = recent;
    if (space == null || space.id != bucket) {
      space = keyspaces.get(bucket);
      recent = space;
    }
    return space;
  }

  /** Returns the bucket of a key that this node holds a copy of, or null. */
  private @Nullable Keyspace heldSpace(byte[] key) {
    if (key.length < KeyLayout.HEADER_SIZE) {
      return null;
    }
    Keyspace space = keyspace(KeyLayout.bucket(key));
    int partition = KeyLayout.partition(key);
    return space != null && partition < space.table.partitions() && space.isReplica(partition, self)
        ? space
        : null;
  }

  private Refusal misplaced(byte[] key) {
    boolean known =
        key.length >= KeyLayout.HEADER_SIZE && keyspaces.containsKey(KeyLayout.bucket(key));
    return known ? Refusal.MISPLACED : Refusal.OTHER_BUCKET;
  }

  private CellStore cellsOf(Keyspace space) {
    return space.spec.storage() == Storage.MEMORY || disk == null ? memory : disk;
  }

  /** Returns the newest cell, which may not be written yet. */
  byte @Nullable [] newest(Keyspace space, byte[] key) {
    return cellsOf(space).get(key);
  }

  /** Returns whether the newest cell is written, so that a reader may see it. */
  boolean isKept(Keyspace space, byte[] key) {
    return cellsOf(space).isKept(key);
  }

  /** Announces an access to a key, which may be malformed or belong to other nodes. */
  void expect(byte[] key) {
    Keyspace space = heldSpace(key);
    if (space != null) {
      cellsOf(space).expect(key, prefetcher);
    }
  }

  /** Speeds up the accesses that were announced. Has no other effect. */
  void prefetch() {
    prefetcher.load();
  }

  /** Answers {@link Messages#store}. */
  void store(int node, long call, byte[] key, byte[] cell) {
    Keyspace space = heldSpace(key);
    if (space == null || isMalformed(space, cell)) {
      out.refused(node, call, misplaced(key));
      return;
    }
    if (!observe(space.rules.timestamp(cell))) {
      missing = true;
      out.refused(node, call, Refusal.CLOCK_SKEW);
      return;
    }
    byte[] stored = merge(space, key, cell);
    CellStore cells = cellsOf(space);
    long newer = newer(space, cell, stored);
    if (cells.isKept(key) || !safeguards.confirmsOnlyWhatIsKept()) {
      out.stored(node, call, newer);
    } else {
      whenKept(
          cells,
          key,
          node,
          refusal -> {
            if (refusal == null) {
              out.stored(node, call, newer);
            } else {
              out.refused(node, call, refusal);
            }
          });
    }
  }

  /**
   * Returns the timestamp of a version that is newer than the written cell, as {@link
   * Messages#stored} sends it. Siblings replace only what their writer has read, and need none.
   */
  @SuppressWarnings("ReferenceEquality") // merging returns the same object if nothing is added
  private long newer(Keyspace space, byte[] cell, byte[] stored) {
    if (!space.readable
        && !space.spec.siblings()
        && mayHaveLostNewerThan(space.rules.timestamp(cell))
        && safeguards.admitsLostVersions()) {
      return Messages.UNKNOWN;
    }
    return stored == cell || space.rules.digest(stored) == space.rules.digest(cell)
        ? 0
        : space.rules.timestamp(stored);
  }

  /**
   * Returns whether a lost version can have a greater timestamp. Lost versions were written before
   * this start of the node, and clocks differ by a limited time only. The time of the start is
   * computed from the present time of day, because the clock may have been corrected since.
   */
  private boolean mayHaveLostNewerThan(long timestamp) {
    long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(ticker.getAsLong() - startNanos);
    long startMillis = wallClock.millis() - elapsedMillis;
    return elapsedMillis <= neighbours.maxSkewMillis
        || HybridLogicalClock.millis(timestamp) - startMillis <= neighbours.maxSkewMillis;
  }

  /** Calls back once a cell is written, unless the request has ended with its connection. */
  private void whenKept(CellStore cells, byte[] key, int node, CellStore.Answer answer) {
    int connection = neighbours.connection(node);
    cells.whenKept(
        key,
        refusal -> {
          missing |= refusal != null;
          if (connection == neighbours.connection(node)) {
            answer.written(refusal);
          }
        });
  }

  private static boolean isMalformed(Keyspace space, byte[] cell) {
    try {
      space.rules.check(cell);
      return false;
    } catch (CodecException e) {
      return true;
    }
  }

  /** Continues after a timestamp of another node; returns false if it is from the future. */
  boolean observe(long timestamp) {
    if (clock.observe(timestamp)) {
      return true;
    }
    if (!safeguards.checksClocks()) {
      clock.restore(timestamp);
      return true;
    }
    return false;
  }

  /** Merges a cell into the stored one and returns the result. */
  @SuppressWarnings("ReferenceEquality") // merging returns the same object if nothing is added
  private byte[] merge(Keyspace space, byte[] key, byte[] cell) {
    CellStore cells = cellsOf(space);
    byte[] stored = cells.get(key);
    byte[] merged = stored == null ? cell : space.rules.merge(stored, cell);
    if (merged != stored) {
      cells.put(key, merged, space.spec.storage() == Storage.SYNC);
      space.count(key, stored, merged);
    }
    return merged;
  }

  /**
   * Removes a cell that could not be written from the sums.
   *
   * @param nextActor the author of versions on disk from now on
   */
  void lost(byte[] key, byte[] cell, long nextActor) {
    diskActor = nextActor;
    Keyspace space = keyspace(KeyLayout.bucket(key));
    if (space != null) {
      space.count(key, cell, cellsOf(space).get(key));
    }
  }

  /** Answers {@link Messages#fetch}. */
  void fetch(int node, long call, byte[] key, long digest) {
    Keyspace space = heldSpace(key);
    if (space == null) {
      out.refused(node, call, misplaced(key));
      return;
    }
    if (!space.readable) {
      out.refused(node, call, Refusal.COPYING);
      return;
    }
    CellStore cells = cellsOf(space);
    byte[] cell = cells.get(key);
    boolean same = (cell == null ? 0 : space.rules.digest(cell)) == digest;
    if (cells.isKept(key)) {
      out.fetched(node, call, same, same ? null : cell);
    } else {
      // A value that a reader has seen must not vanish with the power.
      whenKept(
          cells,
          key,
          node,
          refusal -> {
            if (refusal == null) {
              out.fetched(node, call, same, same ? null : cell);
            } else {
              out.refused(node, call, refusal);
            }
          });
    }
  }

  /**
   * Returns a cell with a new version, which is not stored yet.
   *
   * @throws KvException if the key has too many siblings
   */
  byte[] create(Keyspace space, WriteRequest request) {
    long actor = space.spec.storage() == Storage.MEMORY ? memoryActor : diskActor;
    byte[] value = request.value;
    if (!space.spec.siblings()) {
      long timestamp = clock.next();
      return value == null
          ? LastWriteWins.tombstone(timestamp, actor)
          : LastWriteWins.value(timestamp, actor, value, expiry(request.timeToLiveMillis));
    }
    byte[] stored = newest(space, request.key);
    SiblingSet set = stored == null ? SiblingSet.EMPTY : SiblingSet.decode(stored);
    byte[] read = request.context;
    SiblingSet context = read == null ? SiblingSet.EMPTY : SiblingSet.decode(read);
    if (!safeguards.replacesEachValueThatWasRead()
        && !Arrays.equals(set.context().encode(), context.encode())) {
      context = SiblingSet.EMPTY;
    }
    SiblingSet next = value == null ? set.merge(context) : set.write(context, actor, value);
    byte[] cell = next.encode();
    int count = next.values().size();
    if (value != null
        && (count > MOST_SIBLINGS || (count > 1 && cell.length > MOST_SIBLING_BYTES))) {
      throw new KvException(
          "the key has "
              + set.values().size()
              + " concurrent values, more are not accepted: read them, and write one value with"
              + " the context of that read");
    }
    return cell;
  }

  private long expiry(long timeToLiveMillis) {
    long end = wallClock.millis() + timeToLiveMillis;
    return end < 0 ? LastWriteWins.NEVER : end; // after an overflow
  }

  // Comparing and copying partitions

  /** Returns the sums of the partitions that this node shares with another one. */
  long[] sumsWith(int node, int partitions) {
    long[] sums = new long[partitions];
    for (Keyspace space : keyspaces.values()) {
      for (int partition = 0; partition < partitions; partition++) {
        sums[partition] += isShared(space, partition, node) ? space.sums[partition] : 0;
      }
    }
    return sums;
  }

  private boolean isShared(Keyspace space, int partition, int node) {
    return space.isReplica(partition, self) && space.isReplica(partition, node);
  }

  /** Answers {@link Messages#scan}. */
  void scan(int node, int partition, byte[] after) {
    Page page = memory.page(partition, after, PAGE_BYTES);
    if (disk != null) {
      page = merge(page, disk.page(partition, after, PAGE_BYTES));
    }
    List<Page.Entry> shared = new ArrayList<>();
    for (Page.Entry entry : page.entries) {
      Keyspace space = keyspace(KeyLayout.bucket(entry.key));
      if (space != null && isShared(space, partition, node)) {
        shared.add(entry);
      }
    }
    out.page(node, partition, new Page(shared, page.next));
  }

  /** Returns the entries of two pages up to the earlier end. */
  private static Page merge(Page one, Page other) {
    byte[] next = one.isLast() ? other.next : one.next;
    if (!one.isLast() && !other.isLast()) {
      next = Arrays.compareUnsigned(one.next, other.next) < 0 ? one.next : other.next;
    }
    List<Page.Entry> entries = new ArrayList<>();
    for (Page page : List.of(one, other)) {
      for (Page.Entry entry : page.entries) {
        if (next.length == 0 || Arrays.compareUnsigned(entry.key, next) <= 0) {
          entries.add(entry);
        }
      }
    }
    return new Page(entries, next);
  }

  /** Collects the answers for several cells. */
  private static final class AllWritten implements CellStore.Answer {
    private final CellStore.Answer answer;

    /** The answers that are missing, and one more until all cells are merged. */
    private int left = 1;

    private @Nullable Refusal refusal;

    AllWritten(CellStore.Answer answer) {
      this.answer = answer;
    }

    @Override
    public void written(@Nullable Refusal one) {
      refusal = one == null ? refusal : one;
      left--;
      if (left == 0) {
        answer.written(refusal);
      }
    }
  }

  /**
   * Merges cells that were copied from another node. Ignores those of buckets that this node does
   * not take part in.
   *
   * <p>A version from the future never moves the clock. It is still merged if this node may have
   * lost data: the wrong clock may be its own, and the version one that it had confirmed.
   *
   * @param answer learns whether all of them are written
   */
  void copy(List<Page.Entry> entries, CellStore.Answer answer) {
    AllWritten all = new AllWritten(answer);
    for (Page.Entry entry : entries) {
      Keyspace space = heldSpace(entry.key);
      if (space == null) {
        continue;
      }
      if (isMalformed(space, entry.cell)
          || (!observe(space.rules.timestamp(entry.cell)) && space.readable)) {
        missing = true;
      } else {
        merge(space, entry.key, entry.cell);
        all.left++;
        cellsOf(space).whenKept(entry.key, all);
      }
    }
    all.written(null);
  }

  /** Returns once whether this node has refused something that it should have. */
  boolean takeMissing() {
    boolean result = missing;
    missing = false;
    return result;
  }

  /** Computes the sums of the cells on disk, which are there before the node starts. */
  void countStored() {
    for (int partition = 0; disk != null && partition < memory.partitions(); partition++) {
      byte[] after = Page.END;
      do {
        Page page = disk.page(partition, after, PAGE_BYTES);
        for (Page.Entry entry : page.entries) {
          Keyspace space = keyspace(KeyLayout.bucket(entry.key));
          if (space != null) {
            space.count(entry.key, null, entry.cell);
          }
        }
        after = page.next;
      } while (after.length > 0);
    }
  }
}
