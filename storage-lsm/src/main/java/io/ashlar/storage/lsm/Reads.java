package io.ashlar.storage.lsm;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.storage.lsm.entry.NoteKeys;
import io.ashlar.storage.lsm.entry.PrefixRule;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.storage.lsm.state.ExpiryClock;
import io.ashlar.storage.lsm.state.FilterStats;
import io.ashlar.storage.lsm.state.IteratorBuffers;
import io.ashlar.storage.lsm.state.Lookup;
import io.ashlar.storage.lsm.state.MemorySource;
import io.ashlar.storage.lsm.state.OpenTable;
import io.ashlar.storage.lsm.state.PrefixScan;
import io.ashlar.storage.lsm.state.ReadState;
import io.ashlar.storage.lsm.state.ScanSources;
import io.ashlar.storage.lsm.state.Tree;
import io.ashlar.storage.lsm.table.ReadPurpose;
import io.ashlar.storage.lsm.version.KeyRange;
import io.ashlar.storage.lsm.version.MergingCursor;
import io.ashlar.storage.lsm.version.RangeTombstones;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes reads, as of now or as of a snapshot.
 *
 * <p><b>First the state, then the sequence number.</b> A reader enters the current state before it
 * reads the sequence number up to which writes are visible. Every write that is visible by then is
 * in that state, and no compaction has dropped it, because the compactions that produced the
 * state's tables kept the newest version of each key. In the opposite order, a version could be the
 * newest when the number is read, and be gone from a state that is entered later.
 */
final class Reads {
  /** Stands for the sequence number that is visible when the read begins. */
  static final long NOW = -1;

  private final Tree tree;
  private final KeyComparator order;
  private final @Nullable MergeOperator merge;
  private final PrefixRule prefixRule;
  final ExpiryClock clock;
  private final LongSupplier currentMillis;
  private final LongSupplier visible;
  final FilterStats filters = new FilterStats();

  /** The size of the read buffers of open iterators. */
  private final LongAdder bufferBytes = new LongAdder();

  Reads(Tree tree, LsmOptions options, ExpiryClock clock, LongSupplier visible) {
    this.tree = tree;
    order = options.comparator;
    merge = options.mergeOperator;
    prefixRule = options.prefixRule;
    this.clock = clock;
    currentMillis = clock::millis;
    this.visible = visible;
  }

  /** Implements {@link LsmView#get(byte[])}. */
  byte @Nullable [] get(byte[] key, long sequence) {
    Lookup lookup = find(key, sequence);
    try {
      return lookup.copy();
    } finally {
      end(lookup);
    }
  }

  /** Implements {@link LsmView#get(byte[], byte[])}. */
  int get(byte[] key, byte[] target, long sequence) {
    Lookup lookup = find(key, sequence);
    try {
      return lookup.copyTo(target);
    } finally {
      end(lookup);
    }
  }

  /** Implements {@link LsmView#get(byte[], ValueReader)}. */
  <R> @Nullable R get(byte[] key, ValueReader<R> reader, long sequence) {
    Lookup lookup = find(key, sequence);
    try {
      ByteBuffer value = lookup.view();
      return value == null ? null : reader.read(value);
    } finally {
      end(lookup);
    }
  }

  /** A copy of a value or null, and its {@linkplain Lookup#expiryMillis expiry time}. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record ExpiringValue(byte @Nullable [] value, long expiryMillis) {}

  ExpiringValue getWithExpiry(byte[] key, long sequence) {
    Lookup lookup = find(key, sequence);
    try {
      return new ExpiringValue(lookup.copy(), lookup.expiryMillis());
    } finally {
      end(lookup);
    }
  }

  /** Finds the value of a key. The result can be read until {@link #end}, which must follow. */
  private Lookup find(byte[] key, long sequence) {
    Lookup lookup = begin();
    try {
      lookup.find(key, resolve(sequence));
      return lookup;
    } catch (Throwable e) {
      lookup.leave();
      throw e;
    }
  }

  /** Returns a lookup that has entered the current state. */
  private Lookup begin() {
    Lookup idle = tree.current().lookups.take();
    return idle == null ? new Lookup(tree.enter(), order, merge, clock, filters) : idle;
  }

  private static void end(Lookup lookup) {
    lookup.clear();
    lookup.state.lookups.give(lookup);
  }

  /** Implements {@link LsmView#getAll}. */
  List<byte @Nullable []> getAll(List<byte[]> keys, long sequence) {
    List<byte @Nullable []> values;
    Lookup lookup = begin();
    try {
      values = lookup.findAll(keys, resolve(sequence));
    } catch (Throwable e) {
      lookup.leave();
      throw e;
    }
    end(lookup);
    return values;
  }

  /** Implements {@link LsmView#iterator(ReadOptions)}. */
  LsmIterator iterator(ReadOptions options, long sequence) {
    return iterator(options, sequence, currentMillis);
  }

  /** Returns an iterator whose seeks judge expiry by the given time. */
  LsmIterator iterator(ReadOptions options, long sequence, LongSupplier time) {
    ReadOptions bounds = boundsOf(options);
    byte[] lower = bounds.lowerBound();
    byte[] upper = bounds.upperBound();
    byte[] exactPrefix = options.exactPrefixOrNull();
    PrefixScan prefix =
        exactPrefix == null
            ? null
            : new PrefixScan(prefixRule, order, filters, exactPrefix, lower, upper);
    ReadState state;
    long snapshot;
    while (true) {
      state = tree.enter();
      snapshot = resolve(sequence);
      if (tree.isActive(state.active)) {
        break;
      }
      // The active memtable was replaced meanwhile. The new one may contain writes that the
      // sequence number covers and that the dead ranges already reflect, so start again.
      state.leave();
    }
    try {
      IteratorBuffers buffers = new IteratorBuffers(bufferBytes);
      ReadPurpose purpose = options.fillsCache() ? ReadPurpose.QUERY : ReadPurpose.SCAN;
      MergingCursor cursor = new ScanSources(state, purpose, buffers).merge(snapshot, prefix);
      return new LsmIterator(
          tree, state, cursor, buffers, snapshot, merge, clock, time, lower, upper, prefix);
    } catch (Throwable e) {
      state.leave();
      throw e;
    }
  }

  /** Checks a scan's prefix, and returns options whose bounds are valid in the store's order. */
  private ReadOptions boundsOf(ReadOptions options) {
    if (options.exactPrefixOrNull() == null) {
      if (options.hasPrefix()) {
        requireBytewiseOrder("a prefix");
      }
      return options;
    }
    if (prefixRule.extractor() == null) {
      throw new IllegalArgumentException(
          "exactPrefix needs a prefix extractor; set one with LsmOptionsBuilder.prefixExtractor, or use ReadOptions.prefix");
    }
    return order.equals(KeyComparator.bytewise()) ? options : options.withoutPrefix();
  }

  /** Throws an exception unless keys with a common prefix are sorted next to each other. */
  void requireBytewiseOrder(String feature) {
    if (!order.equals(KeyComparator.bytewise())) {
      throw new IllegalArgumentException(
          feature + " needs the default comparator, but the store has " + order.name());
    }
  }

  /**
   * Returns the greatest key that has an entry, whether or not it has a value, or null if there is
   * none. Reads no file, and does not depend on the clock.
   */
  byte @Nullable [] greatestKey() {
    List<byte[]> keys = new ArrayList<>();
    ReadState state = tree.enter();
    try {
      state.tables.all().forEach(table -> keys.add(table.file.keys().largest()));
      for (MemorySource source : state.memTables().toList()) {
        Cursor last = source.entries.cursor();
        last.seekToLast();
        if (last.isValid()) {
          int from = last.keyOffset();
          keys.add(Arrays.copyOfRange(last.key(), from, from + last.keyLength()));
        }
      }
    } finally {
      state.leave();
    }
    return keys.stream().max((a, b) -> order.compare(a, 0, a.length, b, 0, b.length)).orElse(null);
  }

  /** Implements {@link LsmStore#estimate}. */
  RangeEstimate estimate(byte[] from, byte @Nullable [] to) {
    long bytes = 0;
    double entries = 0;
    boolean spansNotes = NoteKeys.areBetween(order, from, to == null ? NoteKeys.END : to);
    ReadState state = tree.enter();
    try {
      for (OpenTable table : state.tables.all()) {
        long all = table.file.sizeBytes();
        long start = bytesBefore(table, from);
        long end = to == null ? all : bytesBefore(table, to);
        long part = Math.max(0, end - start);
        bytes += part;
        entries += (double) part / all * table.file.entries();
        entries -= spansNotes ? table.notes(order).entries() : 0;
      }
      for (MemorySource source : state.memTables().toList()) {
        long part = source.entries.estimateEntries(from, to);
        part -= spansNotes ? source.entries.estimateEntries(NoteKeys.PREFIX, NoteKeys.END) : 0;
        if (part > 0) {
          bytes += (long) ((double) part / source.entries.entries() * source.entries.dataBytes());
          entries += part;
        }
      }
    } finally {
      state.leave();
    }
    return new RangeEstimate(bytes, Math.max(0, Math.round(entries)));
  }

  /** Returns the approximate size of a table's part before a key. */
  private long bytesBefore(OpenTable table, byte[] key) {
    KeyRange keys = table.file.keys();
    if (keys.isBefore(KeyRange.closed(key, key), order)) {
      return table.file.sizeBytes();
    }
    byte[] smallest = keys.smallest();
    return order.compare(key, 0, key.length, smallest, 0, smallest.length) <= 0
        ? 0
        : table.reader.bytesBefore(key, order.head(key, 0, key.length));
  }

  /**
   * Returns whether a visible write after a sequence number has changed a key, directly or by
   * deleting a range. Sources are searched from newest to oldest, so the first entry found decides.
   */
  boolean hasChanged(byte[] key, long since) {
    if (visible.getAsLong() == since) {
      return false;
    }
    long head = order.head(key, 0, key.length);
    long hash = KeyHash.of(key, 0, key.length);
    long newest = Trailer.seek(Trailer.MAX_SEQUENCE);
    FoundEntry found = new FoundEntry();
    ReadState state = tree.enter();
    try {
      for (int age = 0; age <= state.frozen.size(); age++) {
        MemorySource source = age == 0 ? state.active : state.frozen.get(age - 1).source();
        if (isDeleted(source.rangeTombstones(), key, since)) {
          return true;
        }
        if (source.entries.mayContain(hash)
            && source.entries.get(key, 0, key.length, head, newest, found)) {
          return Trailer.sequence(found.trailer()) > since;
        }
        if (source.since <= since) {
          return false; // All other sources have only older writes.
        }
      }
      for (OpenTable table : state.tables.all()) {
        if (table.file.largestSequence() > since
            && table.file.keys().overlaps(KeyRange.closed(key, key), order)
            && (isDeleted(table.rangeTombstones, key, since)
                || (table.reader.get(key, 0, key.length, head, newest, found)
                    && Trailer.sequence(found.trailer()) > since))) {
          return true;
        }
      }
      return false;
    } finally {
      state.leave();
    }
  }

  private static boolean isDeleted(RangeTombstones tombstones, byte[] key, long since) {
    return !tombstones.isEmpty()
        && tombstones.newestCovering(key, 0, key.length, Trailer.MAX_SEQUENCE) > since;
  }

  private long resolve(long sequence) {
    return sequence == NOW ? visible.getAsLong() : sequence;
  }

  /** Returns the size of the read buffers of open iterators. */
  long bufferBytes() {
    return bufferBytes.sum();
  }
}
