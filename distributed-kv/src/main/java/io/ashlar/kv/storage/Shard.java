package io.ashlar.kv.storage;

import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.version.Cell;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One partition of one bucket on one node: its cells, its Merkle tree, and the three counters
 * {@link #purged}, {@link #sealed} and {@link #high}, with {@code purged <= sealed <= high}.
 * Confined to the thread of its replica.
 */
public abstract class Shard {
  /** Bounds one sweep, because calls wait while it runs. */
  private static final int MAX_SWEPT_BYTES = 1 << 16;

  /** Bounds a sweep of small leaves. */
  public static final int MAX_SWEPT_LEAVES = 64;

  /** The lower bound of a leaf that has no expiring values, or no tombstones. */
  private static final long NOTHING_TO_SWEEP = Long.MAX_VALUE;

  /** Receives the entries of a scan, and must not change the shard. */
  @FunctionalInterface
  public interface Visitor {
    /** Returns false to end the scan. The cell is valid only during the call. */
    boolean visit(byte[] key, Cell cell);
  }

  /** The number of live values, and a Merkle root by which replicas can compare them. */
  public record Census(long values, long root) {}

  public final byte[] prefix;
  public final MerkleTree tree = new MerkleTree();

  /** The size of the entries that were replaced since a store on disk last compacted this shard. */
  long garbageBytes;

  private Runnable observer = () -> {};
  private long high;
  private long sealed;
  private long purged;
  private long values;
  private long tombstones;
  private long expiring;
  private long bytes;

  /**
   * For each leaf, a lower bound on its expiry times, so that a sweep can skip leaves without
   * expired values. May be null if no value expires.
   */
  private @Nullable LeafBounds firstExpiry;

  /**
   * For each leaf, a lower bound on its tombstones' counters. May be null if there are no
   * tombstones.
   */
  private @Nullable LeafBounds firstTombstone;

  Shard(byte[] prefix) {
    this.prefix = prefix;
  }

  /** Returns the cell of a key, which is valid until the next change. */
  public abstract @Nullable Cell get(byte[] key);

  /**
   * Visits the entries of some leaves after a key, in order. Returns false if the visitor has ended
   * it.
   */
  public abstract boolean scan(BitSet leaves, byte[] after, Visitor visitor);

  /** Visits all entries after a key, in order. Returns false if the visitor has ended the scan. */
  public final boolean scan(byte[] after, Visitor visitor) {
    BitSet leaves = new BitSet();
    leaves.set(KeyLayout.leaf(after), MerkleTree.LEAVES);
    return scan(leaves, after, visitor);
  }

  /** Returns how many leaves of average size have about this many bytes; at least one. */
  public final long leavesOf(long size) {
    return 1 + size * MerkleTree.LEAVES / (bytes + 1);
  }

  /** Returns the table in which {@link #get} looks first. */
  public abstract CellTable tableOf(byte[] key);

  /** Stores a copy of a cell, or removes the key. */
  abstract void set(byte[] key, @Nullable Cell cell);

  /**
   * Returns whether everything that a read of a key depends on is as durable as its bucket demands:
   * its cell or its removal, this shard's counters, the topology and the node's record. The counter
   * of another key's write is left out, because a read does not return it.
   */
  public boolean isCommitted(byte[] key) {
    return true;
  }

  /** Called after the counters have risen without a write. */
  void onCountersRaised() {}

  /** Sets the one observer, which is called after each change of a cell or a counter. */
  public final void observe(Runnable newObserver) {
    observer = newObserver;
  }

  /**
   * Replaces the cell of a key.
   *
   * @param stored the result of {@link #get}
   * @param next null to remove the key
   */
  public final void replace(byte[] key, @Nullable Cell stored, @Nullable Cell next) {
    long keyHash = Murmur3.hash64(key);
    int leaf = KeyLayout.leaf(key);
    long change = 0;
    if (stored != null) {
      change -= MerkleTree.hash(keyHash, stored);
      count(key, stored, /* sign= */ -1);
      garbageBytes += key.length + stored.length;
    }
    if (next != null) {
      change += MerkleTree.hash(keyHash, next);
      count(key, next, /* sign= */ 1);
      high = Math.max(high, next.ballot().counter());
      updateSweepBounds(leaf, next);
    }
    tree.add(leaf, change);
    set(key, next);
    observer.run();
  }

  private void count(byte[] key, Cell cell, int sign) {
    values += cell.isTombstone() ? 0 : sign;
    tombstones += cell.isTombstone() ? sign : 0;
    expiring += cell.expiresAt() == Cell.NEVER ? 0 : sign;
    bytes += (long) sign * (key.length + cell.length);
  }

  private void updateSweepBounds(int leaf, Cell cell) {
    if (cell.isTombstone()) {
      firstTombstone = lower(firstTombstone, leaf, cell.ballot().counter());
    } else if (cell.expiresAt() != Cell.NEVER) {
      firstExpiry = lower(firstExpiry, leaf, cell.expiresAt());
    }
  }

  private static LeafBounds lower(@Nullable LeafBounds bounds, int leaf, long value) {
    LeafBounds updated = bounds == null ? new LeafBounds(NOTHING_TO_SWEEP) : bounds;
    updated.lower(leaf, value);
    return updated;
  }

  /** Returns the greatest counter that this shard has seen. New tags must exceed it. */
  public final long high() {
    return high;
  }

  /** Returns the counter up to which writes are rejected as delayed. */
  public final long sealed() {
    return sealed;
  }

  /** Returns the purge floor: all replicas have all writes up to this counter. */
  public final long purged() {
    return purged;
  }

  /** Records a counter that another replica has seen. */
  public final void observeCounter(long counter) {
    raise(counter, /* newSealed= */ 0, /* newPurged= */ 0);
  }

  /** Rejects writes up to a counter from now on. */
  public final void sealUpTo(long counter) {
    raise(/* newHigh= */ 0, counter, /* newPurged= */ 0);
  }

  /**
   * Raises the purge floor, which cannot be undone. The caller must have evidence for the <i>purge
   * floor invariant</i>: for each key, this shard has the latest write up to the floor or a later
   * write, unless that write was a deletion or has expired.
   */
  public final void raisePurgeFloor(long floor) {
    raise(/* newHigh= */ 0, /* newSealed= */ 0, floor);
  }

  /** Raises the three counters to at least the given values. No counter ever decreases. */
  private void raise(long newHigh, long newSealed, long newPurged) {
    if (newHigh > high || newSealed > sealed || newPurged > purged) {
      purged = Math.max(purged, newPurged);
      sealed = Math.max(purged, Math.max(sealed, newSealed));
      high = Math.max(sealed, Math.max(high, newHigh));
      onCountersRaised();
      observer.run();
    }
  }

  /** Returns the number of keys with a value, which may have expired. */
  public final long values() {
    return values;
  }

  public final long tombstones() {
    return tombstones;
  }

  /** Returns the size of all keys and cells. */
  public final long bytes() {
    return bytes;
  }

  /**
   * Returns what a sweep at this time would leave, without changing anything. Replicas with the
   * same writes thus agree, even though they sweep at different times.
   *
   * @return null if the leaves that may have expired values have more than about {@code maxBytes}
   */
  public final @Nullable Census census(long nowMillis, int maxBytes) {
    BitSet leaves = expiring > 0 ? leavesToSweep(nowMillis) : new BitSet();
    if (leaves.cardinality() > leavesOf(maxBytes)) {
      return null;
    }
    long[] expired = {0};
    long[] root = {tree.root()};
    scan(
        leaves,
        prefix,
        (key, cell) -> {
          if (isDue(cell, nowMillis)) {
            Cell next = swept(cell);
            expired[0] += cell.isTombstone() ? 0 : 1;
            root[0] += (next == null ? 0 : MerkleTree.hash(key, next)) - MerkleTree.hash(key, cell);
          }
          return true;
        });
    return new Census(values - expired[0], root[0]);
  }

  /**
   * Returns the earliest time at which a sweep may free something, unless the shard changes. That
   * is {@code Long.MIN_VALUE} if it has tombstones to purge, and {@code Long.MAX_VALUE} for never.
   */
  public final long nextSweepMillis() {
    if (tombstones > 0 && firstTombstone != null && firstTombstone.min() <= purged) {
      return Long.MIN_VALUE;
    }
    return expiring > 0 && firstExpiry != null ? firstExpiry.min() : NOTHING_TO_SWEEP;
  }

  /** Frees the bounds that no entry needs. */
  public final void dropUnusedBounds() {
    firstExpiry = expiring == 0 ? null : firstExpiry;
    firstTombstone = tombstones == 0 ? null : firstTombstone;
  }

  /** Returns the leaves that may have expired values or purgeable tombstones. */
  private BitSet leavesToSweep(long nowMillis) {
    BitSet leaves = new BitSet(MerkleTree.LEAVES);
    if (firstExpiry != null) {
      firstExpiry.collectAtMost(nowMillis, leaves);
    }
    if (firstTombstone != null) {
      firstTombstone.collectAtMost(purged, leaves);
    }
    return leaves;
  }

  private boolean isDue(Cell cell, long nowMillis) {
    return cell.isTombstone() ? cell.ballot().counter() <= purged : !cell.isLive(nowMillis);
  }

  /** Returns what replaces a cell that is due, or null if nothing does. */
  private @Nullable Cell swept(Cell cell) {
    return cell.ballot().counter() <= purged ? null : cell.expired();
  }

  /**
   * Returns the next few leaves that may have expired values or purgeable tombstones. No other
   * entries lie between them, so they can be read in one pass.
   */
  public final BitSet nextToSweep(int fromLeaf, long nowMillis) {
    dropUnusedBounds();
    BitSet due = leavesToSweep(nowMillis);
    BitSet leaves = new BitSet();
    long left = due.isEmpty() ? 0 : Math.min(MAX_SWEPT_LEAVES, leavesOf(MAX_SWEPT_BYTES));
    for (int leaf = fromLeaf; leaf < MerkleTree.LEAVES && left > 0; leaf++) {
      if (due.get(leaf)) {
        leaves.set(leaf);
        left--;
      } else if (!leaves.isEmpty() && tree.leaf(leaf) != 0) {
        break;
      }
    }
    return leaves;
  }

  /**
   * Turns the expired values of some leaves into tombstones, and removes the tombstones up to the
   * purge floor. A tombstone with a promise stays until the floor has passed the promise too.
   *
   * @return how many entries were read and left as they were
   */
  public final int sweep(BitSet leaves, long nowMillis) {
    List<byte[]> due = new ArrayList<>();
    int[] kept = {0};
    setBounds(leaves, NOTHING_TO_SWEEP);
    try {
      scan(
          leaves,
          prefix,
          (key, cell) -> {
            if (isDue(cell, nowMillis)) {
              return due.add(key);
            }
            kept[0]++;
            updateSweepBounds(KeyLayout.leaf(key), cell);
            return true;
          });
      for (byte[] key : due) {
        Cell cell = Objects.requireNonNull(get(key));
        replace(key, cell, swept(cell));
      }
    } catch (RuntimeException e) {
      setBounds(leaves, 0); // The next sweep tries again.
      throw e;
    }
    return kept[0];
  }

  private void setBounds(BitSet leaves, long value) {
    Stream.of(firstExpiry, firstTombstone)
        .filter(Objects::nonNull)
        .forEach(bounds -> bounds.set(leaves, value));
  }

  /** Appends the counters and some leaves. */
  final void writeState(ByteOutput out, BitSet leaves) {
    for (long number : new long[] {high, sealed, purged, values, tombstones, expiring, bytes}) {
      out.writeVarint(number);
    }
    out.writeVarint(leaves.cardinality());
    for (int leaf = leaves.nextSetBit(0); leaf >= 0; leaf = leaves.nextSetBit(leaf + 1)) {
      out.writeByte(leaf);
      out.writeLong(tree.leaf(leaf));
    }
  }

  /**
   * Reads what {@link #writeState} has written. The next sweep reads all leaves that may need it.
   */
  final void readState(ByteInput in) {
    high = in.readVarint();
    sealed = in.readVarint();
    purged = in.readVarint();
    values = in.readVarint();
    tombstones = in.readVarint();
    expiring = in.readVarint();
    bytes = in.readVarint();
    for (int left = Fields.readInt(in); left > 0; left--) {
      int leaf = in.readByte() & 0xFF;
      tree.add(leaf, in.readLong() - tree.leaf(leaf));
    }
    if (expiring > 0 && firstExpiry == null) {
      firstExpiry = new LeafBounds(/* initial= */ 0);
    }
    if (tombstones > 0 && firstTombstone == null) {
      firstTombstone = new LeafBounds(/* initial= */ 0);
    }
  }
}
