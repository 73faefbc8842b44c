package io.ashlar.raft.simulation;

import io.ashlar.raft.protocol.Entry;
import java.util.Arrays;
import java.util.List;

/**
 * A log as one number for each index: the hash of all entries up to there.
 *
 * <p>Two logs with the same number at an index have the same entries up to it, so that whole logs
 * are compared in one step.
 */
final class LogDigest {
  private final long start;
  private long[] hashes = new long[256];
  private int size;

  /**
   * Creates the digest of a log that begins after an index.
   *
   * @param start the index
   */
  LogDigest(long start) {
    this.start = start;
    this.hashes[0] = start;
    this.size = 1;
  }

  /** Creates the digest of a log that agrees with another one up to an index, and ends there. */
  LogDigest(LogDigest other, long last) {
    this.start = other.start;
    this.hashes = other.hashes.clone();
    this.size = (int) (last - start) + 1;
  }

  long start() {
    return start;
  }

  long last() {
    return start + size - 1;
  }

  /** Returns the hash of all entries up to an index that the log has. */
  long at(long index) {
    return hashes[(int) (index - start)];
  }

  /** Returns whether both logs have an index, and the same entries up to it. */
  boolean agrees(LogDigest other, long index) {
    return index < start
        || (index <= last() && index <= other.last() && at(index) == other.at(index));
  }

  /** Returns the hash of all entries up to a given one, which follows an index of this log. */
  long with(Entry entry) {
    long hash = at(entry.index() - 1) * 0x9E3779B97F4A7C15L;
    hash = (hash ^ hash >>> 32 ^ entry.term()) * 0x9E3779B97F4A7C15L;
    return hash ^ hash >>> 29 ^ Arrays.hashCode(entry.command());
  }

  /** Replaces the entries from the first of the given ones on. */
  void write(List<Entry> entries) {
    for (Entry entry : entries) {
      set(entry.index(), with(entry));
    }
  }

  /** Sets the hash at an index, which becomes the last one. */
  void set(long index, long hash) {
    int position = (int) (index - start);
    if (position == hashes.length) {
      hashes = Arrays.copyOf(hashes, 2 * position);
    }
    hashes[position] = hash;
    size = position + 1;
  }
}
