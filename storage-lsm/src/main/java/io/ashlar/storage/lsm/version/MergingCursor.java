package io.ashlar.storage.lsm.version;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over several sorted sources as if they were one: memtables, files of level 0, and
 * levels.
 *
 * <p><b>Loser tree.</b> The sources play a tournament for the smallest entry, and each node of the
 * tree stores the loser of its game. When the winner has advanced, only the games on its path from
 * leaf to root are replayed, against the stored losers. This takes log2(n) comparisons per step. A
 * binary heap needs up to twice as many, because it compares both children of a node (Knuth, <i>The
 * Art of Computer Programming</i>, volume 3, section 5.4.1). Most comparisons need only the keys'
 * {@linkplain KeyComparator#head heads}, which are 64-bit numbers.
 *
 * <p><b>Both directions.</b> All sources except the winner are positioned beyond the current entry
 * in the direction of iteration. To reverse the direction, each of them seeks to the other side of
 * the current entry. Otherwise it would return a version that was already passed, and a source that
 * had reached its end could not step back.
 *
 * <p><b>Deleted ranges are skipped, not scanned.</b> For each key, a newer source has only newer
 * entries than an older one. A range tombstone in one source therefore hides everything that older
 * sources contain in its range, and they seek to its end directly, however many entries it covers.
 * In its own source, entries may be newer than the range tombstone, and are compared one by one.
 * Pebble does the same.
 */
public final class MergingCursor extends Cursor {
  private static final byte[] NO_BOUND = {};

  /** Stands for a source index that has not been determined yet. */
  private static final int UNKNOWN = -1;

  private final KeyComparator order;
  private final Cursor[] sources;

  /** The range tombstones of each source that the reader can see. */
  private final RangeTombstones[] tombstones;

  private final boolean hasTombstones;

  /**
   * The loser of each inner node, from index 1. Node i has the children 2i and 2i + 1, and the
   * leaves are the sources. Index 0 has the overall winner.
   */
  private final int[] tree;

  /** The best source except the winner, or {@link #UNKNOWN}. */
  private int runnerUp = UNKNOWN;

  private boolean forward = true;
  private long steppedOver;

  // An absent bound is empty and not null, for the reason that LsmIterator gives for its own.
  private byte[] lower = NO_BOUND;
  private byte[] upper = NO_BOUND;

  /**
   * Merges sources without hiding any entries.
   *
   * @param order the store's comparator
   * @param sources the cursors to merge, newest source first. Only this cursor may move them from
   *     now on
   */
  public MergingCursor(KeyComparator order, List<? extends Cursor> sources) {
    this(
        order,
        sources,
        Collections.nCopies(sources.size(), RangeTombstones.of(order, List.of())),
        Trailer.MAX_SEQUENCE);
  }

  /**
   * Merges sources and hides the entries that range tombstones delete for a reader.
   *
   * @param order the store's comparator
   * @param sources the cursors to merge, newest source first. Only this cursor may move them from
   *     now on
   * @param tombstones the range tombstones of each source
   * @param snapshotSequence the last sequence number that the reader sees
   */
  public MergingCursor(
      KeyComparator order,
      List<? extends Cursor> sources,
      List<RangeTombstones> tombstones,
      long snapshotSequence) {
    this.order = order;
    this.sources = sources.toArray(new Cursor[0]);
    this.tombstones = new RangeTombstones[tombstones.size()];
    boolean hasAny = false;
    for (int i = 0; i < tombstones.size(); i++) { // Streams would slow short scans down.
      this.tombstones[i] = tombstones.get(i).asOf(snapshotSequence);
      hasAny |= !this.tombstones[i].isEmpty();
    }
    hasTombstones = hasAny;
    tree = new int[Math.max(1, this.sources.length)];
  }

  /**
   * Lets the cursor stop at a deleted entry once it has left a range, for a reader that ends there.
   *
   * @param lower the inclusive lower bound, or null
   * @param upper the exclusive upper bound, or null
   */
  public void limitSkipping(byte @Nullable [] lower, byte @Nullable [] upper) {
    this.lower = lower == null ? NO_BOUND : lower;
    this.upper = upper == null ? NO_BOUND : upper;
  }

  @Override
  public void seekToFirst() {
    for (Cursor source : sources) {
      source.seekToFirst();
    }
    forward = true;
    playAll();
  }

  @Override
  public void seekToLast() {
    for (Cursor source : sources) {
      source.seekToLast();
    }
    forward = false;
    playAll();
  }

  @Override
  public void seek(byte[] key, int offset, int length, long trailer) {
    for (Cursor source : sources) {
      source.seek(key, offset, length, trailer);
    }
    forward = true;
    playAll();
  }

  @Override
  public void next() {
    int winner = tree[0];
    if (forward) {
      sources[winner].next();
      replay(winner);
      positionAtWinner();
      return;
    }
    for (int i = 0; i < sources.length; i++) {
      if (i != winner) {
        sources[i].seek(key, keyOffset, keyLength, trailer);
      }
    }
    sources[winner].next();
    forward = true;
    playAll();
  }

  @Override
  public void previous() {
    int winner = tree[0];
    if (!forward) {
      sources[winner].previous();
      replay(winner);
      positionAtWinner();
      return;
    }
    for (int i = 0; i < sources.length; i++) {
      if (i != winner) {
        seekBefore(sources[i], key, keyOffset, keyLength, trailer);
      }
    }
    sources[winner].previous();
    forward = false;
    playAll();
  }

  /**
   * Moves to the last entry before a key and trailer.
   *
   * @param key the array that contains the key. It is not retained
   * @param offset the index of its first byte
   * @param length its length in bytes
   * @param trailer as in {@link #seek}
   */
  public void seekBefore(byte[] key, int offset, int length, long trailer) {
    for (Cursor source : sources) {
      seekBefore(source, key, offset, length, trailer);
    }
    forward = false;
    playAll();
  }

  /**
   * Moves a source to its last entry before a key. Several steps back may be needed: other threads
   * can write to a memtable meanwhile, and insert entries between the key and the entry found by
   * the seek.
   */
  private void seekBefore(Cursor source, byte[] key, int offset, int length, long trailer) {
    source.seek(key, offset, length, trailer);
    if (source.isValid()) {
      source.previous();
    } else {
      source.seekToLast();
    }
    while (source.isValid() && !isBefore(source, key, offset, length, trailer)) {
      source.previous();
    }
  }

  private boolean isBefore(Cursor source, byte[] key, int offset, int length, long trailer) {
    int byKey =
        order.compare(source.key(), source.keyOffset(), source.keyLength(), key, offset, length);
    return byKey < 0 || (byKey == 0 && Long.compareUnsigned(source.trailer(), trailer) > 0);
  }

  private void playAll() {
    if (sources.length == 0) {
      return;
    }
    Arrays.fill(tree, UNKNOWN);
    runnerUp = UNKNOWN;
    for (int i = 0; i < sources.length; i++) {
      play(i);
    }
    positionAtWinner();
  }

  /** Plays a source's games up to the root, or up to a node whose other side has not played yet. */
  private void play(int source) {
    int winner = source;
    for (int node = (source + sources.length) >>> 1; node > 0; node >>>= 1) {
      int loser = tree[node];
      if (loser == UNKNOWN) {
        tree[node] = winner;
        return;
      }
      if (beats(loser, winner)) {
        tree[node] = winner;
        winner = loser;
      }
    }
    tree[0] = winner;
  }

  /**
   * Determines the next winner after the last one has moved. Large levels often win many times in a
   * row. In that case one game against the runner-up is sufficient.
   */
  private void replay(int winner) {
    if (runnerUp == UNKNOWN || !beats(winner, runnerUp)) {
      play(winner);
      runnerUp = tree[0] == winner ? bestLoser(winner) : UNKNOWN;
    }
  }

  /**
   * Returns the best of the sources that lost directly to the winner. All others have lost to one
   * of these, directly or indirectly.
   */
  private int bestLoser(int winner) {
    int best = UNKNOWN;
    for (int node = (winner + sources.length) >>> 1; node > 0; node >>>= 1) {
      if (best == UNKNOWN || beats(tree[node], best)) {
        best = tree[node];
      }
    }
    return best;
  }

  private boolean beats(int a, int b) {
    if (!sources[a].isValid() || !sources[b].isValid()) {
      return sources[a].isValid();
    }
    int comparison = sources[a].compareTo(sources[b], order);
    return forward ? comparison < 0 : comparison > 0;
  }

  /** Moves this cursor to the winner's entry, after skipping any that range tombstones delete. */
  private void positionAtWinner() {
    if (hasTombstones) {
      while (sources[tree[0]].isValid() && trySkipDeleted(tree[0])) {
        replay(tree[0]);
      }
    }
    show(sources[tree[0]]);
  }

  /**
   * Advances a source in the direction of iteration if a range tombstone deletes its entry. Returns
   * false if none does.
   */
  private boolean trySkipDeleted(int winner) {
    Cursor source = sources[winner];
    for (int i = 0; i < winner; i++) {
      if (!tombstones[i].isEmpty() && trySkipRange(source, tombstones[i])) {
        return true;
      }
    }
    long deletion =
        tombstones[winner].newestCovering(
            source.key(), source.keyOffset(), source.keyLength(), Trailer.MAX_SEQUENCE);
    if (deletion <= Trailer.sequence(source.trailer()) || hasLeftRange(source)) {
      return false;
    }
    steppedOver += winner == 0 ? 1 : 0;
    if (forward) {
      source.next();
    } else {
      source.previous();
    }
    return true;
  }

  private boolean hasLeftRange(Cursor source) {
    byte[] bound = forward ? upper : lower;
    if (bound.length == 0) {
      return false;
    }
    int byKey =
        order.compare(source.key(), source.keyOffset(), source.keyLength(), bound, 0, bound.length);
    return forward ? byKey >= 0 : byKey < 0;
  }

  /**
   * Returns how many entries of the newest source were skipped one by one because a range tombstone
   * of the same source deletes them.
   */
  public long steppedOver() {
    return steppedOver;
  }

  private boolean trySkipRange(Cursor source, RangeTombstones newer) {
    byte[] edge =
        forward
            ? newer.endOfCovered(source.key(), source.keyOffset(), source.keyLength())
            : newer.startOfCovered(source.key(), source.keyOffset(), source.keyLength());
    if (edge == null) {
      return false;
    }
    long beforeAll = Trailer.seek(Trailer.MAX_SEQUENCE);
    if (forward) {
      source.seek(edge, 0, edge.length, beforeAll);
    } else {
      seekBefore(source, edge, 0, edge.length, beforeAll);
    }
    return true;
  }
}
