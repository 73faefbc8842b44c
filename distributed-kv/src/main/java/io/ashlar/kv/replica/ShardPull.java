package io.ashlar.kv.replica;

import static io.ashlar.kv.version.Merge.NO_FLOOR;

import io.ashlar.kv.memory.Watermark;
import io.ashlar.kv.protocol.Entries;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.storage.MerkleTree;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.version.Cell;
import io.ashlar.kv.version.Merge;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges one shard of another replica into this one. When the pull completes, this shard has
 * everything that the source had when it sent its report.
 *
 * <ol>
 *   <li>{@code TREE} compares the branches, and then the leaves of those that differ.
 *   <li>{@code DIFF} lists the hashes of this shard's entries in those leaves. The source offers
 *       its other entries.
 *   <li>{@code WANT} fetches the offered cells that are newer.
 * </ol>
 *
 * <p>The traffic is therefore proportional to the differences, and values flow only to the replica
 * that is behind. Both sides read each differing leaf in full, and a leaf grows with its bucket.
 */
final class ShardPull {
  /** Bounds the entries that one request lists, and so the time for which it occupies a replica. */
  private static final int MAX_LISTED_BYTES = 1 << 15;

  private static final int MAX_WANTED_BYTES = 1 << 15;

  /** The next request of a pull. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Step(MessageType type, byte[] key, byte[] body) {}

  final HeldShard held;
  final HeldShard.Source source;
  final HeldShard.Report report;

  private final LocalShards local;
  private final Shard shard;

  /** The leaves of the Merkle tree that differ, and have not been compared completely yet. */
  private final BitSet leaves = new BitSet();

  /** The subset of {@link #leaves} that the last {@code DIFF} request covered. */
  private final BitSet requested = new BitSet();

  /** All entries up to this key have been compared. */
  private byte[] after;

  private final List<byte[]> listed = new ArrayList<>();
  private final Deque<byte[]> wanted = new ArrayDeque<>();
  private MessageType awaited = MessageType.TREE;
  private boolean isStoreFull;
  private byte @Nullable [] divergedKey;

  ShardPull(LocalShards local, HeldShard held, HeldShard.Source source, HeldShard.Report report) {
    this.local = local;
    this.held = held;
    this.shard = held.shard;
    this.source = source;
    this.report = report;
    this.after = shard.prefix;
  }

  Step first() {
    if (shard.bytes() == 0) {
      leaves.set(0, MerkleTree.LEAVES);
      return diff();
    }
    ByteOutput out = new ByteOutput(Long.BYTES * MerkleTree.FANOUT);
    for (int branch = 0; branch < MerkleTree.FANOUT; branch++) {
      out.writeLong(shard.tree.branch(branch));
    }
    return new Step(MessageType.TREE, shard.prefix, out.toByteArray());
  }

  /** Applies a response, and returns the next request, or null at the end. */
  @Nullable Step next(ByteInput response) {
    switch (awaited) {
      case TREE -> readLeaves(response);
      case DIFF -> readOffers(response);
      default -> readCells(response);
    }
    if (isStoreFull) {
      // The pull continues without new keys, because the source's deletions free memory.
      wanted.removeIf(key -> shard.get(key) == null);
    }
    if (!wanted.isEmpty()) {
      return want();
    }
    return leaves.isEmpty() ? null : diff();
  }

  /** Returns whether the pull has left out cells, because the memory budget or the disk is full. */
  boolean isStoreFull() {
    return isStoreFull;
  }

  /** Returns a key whose difference this pull could not repair, or null. */
  byte @Nullable [] divergedKey() {
    return divergedKey;
  }

  private void readLeaves(ByteInput in) {
    while (in.remaining() > 0) {
      int first = (in.readByte() & (MerkleTree.FANOUT - 1)) * MerkleTree.FANOUT;
      for (int leaf = first; leaf < first + MerkleTree.FANOUT; leaf++) {
        leaves.set(leaf, in.readLong() != shard.tree.leaf(leaf));
      }
    }
  }

  private Step diff() {
    awaited = MessageType.DIFF;
    requested.clear();
    listed.clear();
    BitSet tagsOnly = new BitSet();
    ByteOutput hashes = new ByteOutput(256);
    long leavesLeft = shard.leavesOf(MAX_LISTED_BYTES);
    for (int leaf = leaves.nextSetBit(0);
        leaf >= 0 && leavesLeft > 0;
        leaf = leaves.nextSetBit(leaf + 1)) {
      requested.set(leaf);
      tagsOnly.set(leaf, isStoreFull);
      // The leaf in which the last page has ended may have nothing more to list.
      leavesLeft -= shard.tree.leaf(leaf) == 0 || leaf == KeyLayout.leaf(after) ? 0 : 1;
    }
    shard.scan(
        requested,
        after,
        (key, cell) -> {
          hashes.writeLong(MerkleTree.hash(key, cell));
          // A new replica has only the latest writes, so offering tags first would save it nothing.
          tagsOnly.set(KeyLayout.leaf(key), isStoreFull || held.isCurrent);
          return listed.add(key);
        });
    return new Step(
        MessageType.DIFF,
        after,
        Fields.encode(out -> {
          out.writeArray(requested.toByteArray());
          out.writeArray(tagsOnly.toByteArray());
          out.writeBytes(hashes.array(), 0, hashes.size());
        }));
  }

  private void readOffers(ByteInput in) {
    boolean isLast = Fields.readBoolean(in);
    BitSet matched = BitSet.valueOf(Fields.readArray(in));
    List<Entries.Entry> offers = read(in);
    Set<ByteBuffer> offered = new HashSet<>();
    for (Entries.Entry offer : offers) {
      offered.add(ByteBuffer.wrap(offer.key()));
      if (offer.isWhole()) {
        merge(offer.key(), offer.cell());
      } else if (wants(offer.key(), Fields.present(offer.cell()))) {
        wanted.add(offer.key());
      }
    }
    if (isLast) {
      leaves.andNot(requested);
    } else {
      after = offers.get(offers.size() - 1).key();
      leaves.clear(0, KeyLayout.leaf(after));
    }
    // If the source's purge floor is higher, a listed key that it lacks may have been deleted.
    for (int position = 0; sourceFloor() > NO_FLOOR && position < listed.size(); position++) {
      byte[] key = listed.get(position);
      boolean isCompared = isLast || Arrays.compareUnsigned(key, after) <= 0;
      if (isCompared && !matched.get(position) && !offered.contains(ByteBuffer.wrap(key))) {
        merge(key, null);
      }
    }
  }

  private boolean wants(byte[] key, Cell tag) {
    Cell stored = shard.get(key);
    if (tag.hasSiblings() || tag.hasPromise() || (stored != null && stored.hasPromise())) {
      return true;
    } else if (stored != null && tag.compareTags(stored) == 0) {
      return !stored.isTombstone(); // Only the whole cell can decide a tie.
    }
    return contradictsFloor(stored, tag)
        || Merge.changes(stored, Merge.of(stored, shard.purged(), tag, sourceFloor()));
  }

  /**
   * Returns whether the source has a value that this shard's floor declares deleted, although the
   * source's floor is at least as high. Both then claim to know all writes up to that counter, so
   * one of them is wrong.
   */
  private boolean contradictsFloor(@Nullable Cell stored, Cell incoming) {
    return report.summary().purged() >= shard.purged()
        && Merge.isDeletedOnlyByFloor(stored, shard.purged(), incoming);
  }

  /** Returns the source's purge floor if it knows of deletions that this shard may have missed. */
  private long sourceFloor() {
    long floor = report.summary().purged();
    return floor > shard.purged() ? floor : NO_FLOOR;
  }

  private Step want() {
    awaited = MessageType.WANT;
    ByteOutput out = new ByteOutput(256);
    for (Iterator<byte[]> keys = wanted.iterator();
        keys.hasNext() && out.size() < MAX_WANTED_BYTES; ) {
      out.writeArray(KeyLayout.encoded(keys.next()));
    }
    return new Step(MessageType.WANT, shard.prefix, out.toByteArray());
  }

  private void readCells(ByteInput in) {
    for (Entries.Entry entry : read(in)) {
      merge(wanted.remove(), entry.cell());
    }
  }

  private List<Entries.Entry> read(ByteInput in) {
    return Entries.read(in, held.bucket.id(), local.topology.partitions());
  }

  private void merge(byte[] key, @Nullable Cell incoming) {
    Cell stored = shard.get(key);
    if (incoming != null
        && (incoming.isReadable()
            ? contradictsFloor(stored, incoming) && !local.mayHaveExpired(incoming)
            : stored == null)) {
      divergedKey = key;
      return;
    }
    Cell merged = Merge.of(stored, shard.purged(), incoming, sourceFloor());
    if (Merge.changes(stored, merged)) {
      if (merged != null && merged.length > Message.MAX_CELL) {
        divergedKey = key; // No other replica could ever pull this shard again.
      } else if (merged != null && !local.fits(held, stored, merged, Watermark.PULLED)) {
        isStoreFull = true;
      } else {
        shard.replace(key, stored, merged);
        local.settings.stats().repairedCells.increment();
      }
    }
  }
}
