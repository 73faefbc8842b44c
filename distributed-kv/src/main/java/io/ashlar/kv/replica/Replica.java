package io.ashlar.kv.replica;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.KvException;
import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Messages;
import io.ashlar.kv.protocol.Page;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.protocol.WriteRequest;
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
 * The replicas that this node holds. It merges cells into its own, answers with them, and creates
 * new versions. Confined to the node's thread.
 *
 * <p>Merging is commutative, associative and idempotent, so cells may arrive in any order, several
 * times, and from anyone: from a write, from the repair of a read, or from a node that copies.
 */
public final class Replica {
  private static final int MAX_SIBLINGS = 100;

  /** The size of concurrent values together, which travel in one message. */
  private static final int MAX_SIBLING_BYTES = 1 << 24;

  private static final int PAGE_BYTES = 1 << 16;

  private final Neighbours neighbours;
  private final int self;
  private final HybridLogicalClock clock;
  private final InstantSource wallClock;
  private final Messages out;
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

  /** Whether a write was rejected that this node should have. */
  private boolean missing;

  public Replica(
      Neighbours neighbours,
      int partitions,
      long memoryActor,
      HybridLogicalClock clock,
      InstantSource wallClock,
      LongSupplier ticker,
      Messages out) {
    this.neighbours = neighbours;
    this.self = neighbours.self;
    this.memoryActor = memoryActor;
    this.clock = clock;
    this.wallClock = wallClock;
    this.out = out;
    this.memory = new MemoryCells(partitions);
    this.ticker = ticker;
    this.startNanos = ticker.getAsLong();
  }

  /** Adds the cells on disk. */
  public void attach(CellStore cells, long actor) {
    disk = cells;
    diskActor = actor;
  }

  public void add(Keyspace space) {
    keyspaces.put(space.id, space);
  }

  public Collection<Keyspace> keyspaces() {
    return keyspaces.values();
  }

  public @Nullable Keyspace keyspace(int bucket) {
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

  private Rejection misplaced(byte[] key) {
    boolean known =
        key.length >= KeyLayout.HEADER_SIZE && keyspaces.containsKey(KeyLayout.bucket(key));
    return known ? Rejection.MISPLACED : Rejection.OTHER_BUCKET;
  }

  private CellStore cellsOf(Keyspace space) {
    return space.spec.storage() == BucketStorage.MEMORY || disk == null ? memory : disk;
  }

  /** Returns the newest cell, which may not be written yet. */
  public byte @Nullable [] newest(Keyspace space, byte[] key) {
    return cellsOf(space).get(key);
  }

  /** Returns whether the newest cell is written, so that a reader may see it. */
  public boolean isKept(Keyspace space, byte[] key) {
    return cellsOf(space).isKept(key);
  }

  /** Announces an access to a key, which may be malformed or belong to other nodes. */
  public void expect(byte[] key) {
    Keyspace space = heldSpace(key);
    if (space != null) {
      cellsOf(space).expect(key, prefetcher);
    }
  }

  /** Speeds up the accesses that were announced. Has no other effect. */
  public void prefetch() {
    prefetcher.load();
  }

  /** Answers {@link Messages#store}. */
  public void store(int node, long call, byte[] key, byte[] cell) {
    Keyspace space = heldSpace(key);
    if (space == null || isMalformed(space, cell)) {
      out.rejected(node, call, misplaced(key));
      return;
    }
    if (!observe(space.rules.timestamp(cell))) {
      missing = true;
      out.rejected(node, call, Rejection.CLOCK_SKEW);
      return;
    }
    byte[] stored = merge(space, key, cell);
    CellStore cells = cellsOf(space);
    long newer = newer(space, cell, stored);
    if (cells.isKept(key)) {
      out.stored(node, call, newer);
    } else {
      whenKept(
          cells,
          key,
          node,
          rejection -> {
            if (rejection == null) {
              out.stored(node, call, newer);
            } else {
              out.rejected(node, call, rejection);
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
        && mayHaveLostNewerThan(space.rules.timestamp(cell))) {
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
  private void whenKept(CellStore cells, byte[] key, int node, CellStore.Response response) {
    int connection = neighbours.connection(node);
    cells.whenKept(
        key,
        rejection -> {
          missing |= rejection != null;
          if (connection == neighbours.connection(node)) {
            response.written(rejection);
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
  public boolean observe(long timestamp) {
    return clock.observe(timestamp);
  }

  /** Merges a cell into the stored one and returns the result. */
  @SuppressWarnings("ReferenceEquality") // merging returns the same object if nothing is added
  private byte[] merge(Keyspace space, byte[] key, byte[] cell) {
    CellStore cells = cellsOf(space);
    byte[] stored = cells.get(key);
    byte[] merged = stored == null ? cell : space.rules.merge(stored, cell);
    if (merged != stored) {
      cells.put(key, merged, space.spec.storage() == BucketStorage.SYNC);
      space.count(key, stored, merged);
    }
    return merged;
  }

  /**
   * Removes a cell that could not be written from the sums.
   *
   * @param nextActor the author of versions on disk from now on
   */
  public void lost(byte[] key, byte[] cell, long nextActor) {
    diskActor = nextActor;
    Keyspace space = keyspace(KeyLayout.bucket(key));
    if (space != null) {
      space.count(key, cell, cellsOf(space).get(key));
    }
  }

  /** Answers {@link Messages#fetch}. */
  public void fetch(int node, long call, byte[] key, long digest) {
    Keyspace space = heldSpace(key);
    if (space == null) {
      out.rejected(node, call, misplaced(key));
      return;
    }
    if (!space.readable) {
      out.rejected(node, call, Rejection.COPYING);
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
          rejection -> {
            if (rejection == null) {
              out.fetched(node, call, same, same ? null : cell);
            } else {
              out.rejected(node, call, rejection);
            }
          });
    }
  }

  /**
   * Returns a cell with a new version, which is not stored yet.
   *
   * @throws KvException if the key has too many siblings
   */
  public byte[] create(Keyspace space, WriteRequest request) {
    long actor = space.spec.storage() == BucketStorage.MEMORY ? memoryActor : diskActor;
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
    SiblingSet next = value == null ? set.merge(context) : set.write(context, actor, value);
    byte[] cell = next.encode();
    int count = next.values().size();
    if (value != null && (count > MAX_SIBLINGS || (count > 1 && cell.length > MAX_SIBLING_BYTES))) {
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
  public long[] sumsWith(int node, int partitions) {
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
  public void scan(int node, int partition, byte[] after) {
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

  /** Collects the responses for several cells. */
  private static final class AllWritten implements CellStore.Response {
    private final CellStore.Response response;

    /** The responses that are missing, and one more until all cells are merged. */
    private int left = 1;

    private @Nullable Rejection rejection;

    AllWritten(CellStore.Response response) {
      this.response = response;
    }

    @Override
    public void written(@Nullable Rejection one) {
      rejection = one == null ? rejection : one;
      left--;
      if (left == 0) {
        response.written(rejection);
      }
    }
  }

  /**
   * Merges cells that were copied from another node. Ignores those of buckets that this node does
   * not take part in.
   *
   * <p>A version from the future never moves the clock. It is still merged if this node may have
   * lost data: the wrong clock may be its own, and the version one that it had acknowledged.
   *
   * @param response learns whether all of them are written
   */
  void copy(List<Page.Entry> entries, CellStore.Response response) {
    AllWritten all = new AllWritten(response);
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

  /** Returns once whether this node has rejected something that it should have. */
  boolean takeMissing() {
    boolean result = missing;
    missing = false;
    return result;
  }

  /** Computes the sums of the cells on disk, which are there before the node starts. */
  public void countStored() {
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
