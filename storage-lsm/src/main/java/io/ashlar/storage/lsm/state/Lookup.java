package io.ashlar.storage.lsm.state;

import io.ashlar.storage.lsm.entry.BatchFormat;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.storage.lsm.table.BatchSearch;
import io.ashlar.storage.lsm.version.RangeTombstones;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Looks up one key: in the memtables, then in the tables of level 0 from newest to oldest, then in
 * at most one table of each level below. The first entry found decides the result, unless it is a
 * merge operand, which must be merged into older entries. A newer range tombstone that covers the
 * key hides the entry. The range tombstones of a table therefore count even if its filter excludes
 * the key.
 *
 * <p>The value is not copied. Used by one thread at a time: see {@link IdleLookups}.
 */
public final class Lookup {
  private static final long READS_CLOCK = Long.MIN_VALUE;

  private static final byte[] NOTHING = {};
  private static final long NOT_DELETED = -1;

  /** The minimum number of keys for which a {@link BatchSearch} is worth its memory. */
  private static final int MIN_BATCH_KEYS = 4;

  /**
   * After this many consecutive hits, lookups skip the filters of the oldest sorted run until a
   * lookup misses. For existing keys, those filters only cost time and reads.
   */
  private static final int HITS_TO_SKIP_FILTERS = 64;

  /** The state being read. The lookup is registered as one of its readers until it leaves. */
  public final ReadState state;

  private final KeyComparator order;
  private final @Nullable MergeOperator merge;
  private final ExpiryClock clock;

  /** The time by which all keys of {@link #findAll} expire, or {@link #READS_CLOCK}. */
  private long momentMillis = READS_CLOCK;

  private final FilterStats filters;
  private final FoundEntry found = new FoundEntry();

  private byte[] key = NOTHING;
  private long head;
  private long hash;
  private long snapshot;

  /**
   * The sequence number of the newest range tombstone that covers the key in the sources searched
   * so far, or {@link #NOT_DELETED}.
   */
  private long deletedAt;

  /** The operands found, newest first. Usually empty, and always empty between two searches. */
  private List<byte[]> operands = List.of();

  private byte @Nullable [] value;
  private int valueOffset;
  private int valueLength;
  private long expiryMillis;

  /** The number of tables that the filters have excluded. */
  private long filterNegatives;

  /** The number of tables searched that did not contain the key. */
  private long filterFalsePositives;

  /** The number of consecutive searches of the oldest sorted run that have found their key. */
  private long oldestRunHits;

  /** Creates a lookup for a state that the caller has entered. The lookup leaves it. */
  public Lookup(
      ReadState state,
      KeyComparator order,
      @Nullable MergeOperator merge,
      ExpiryClock clock,
      FilterStats filters) {
    this.state = state;
    this.order = order;
    this.merge = merge;
    this.clock = clock;
    this.filters = filters;
  }

  /** Leaves the state. The lookup cannot be used afterwards. */
  public void leave() {
    filters.count(filterNegatives, filterFalsePositives);
    state.leave();
  }

  /** Drops the references to the key and the value. */
  public void clear() {
    key = NOTHING;
    value = null;
    found.clear();
  }

  /** Finds the value of a key as of a sequence number. Returns whether there is one. */
  public boolean find(byte[] key, long snapshot) {
    this.key = key;
    this.snapshot = snapshot;
    head = order.head(key, 0, key.length);
    hash = KeyHash.of(key, 0, key.length);
    deletedAt = NOT_DELETED;
    expiryMillis = Long.MAX_VALUE;
    value = null;
    if (!search() && !operands.isEmpty()) {
      merge(null);
    }
    return value != null;
  }

  /**
   * Looks up several keys as of a sequence number and one moment. Most of them are found by a
   * {@link BatchSearch} in the first table that may contain them, the others one by one.
   *
   * @return for each key a copy of its value, or null if there is none
   */
  public List<byte @Nullable []> findAll(List<byte[]> wanted, long snapshot) {
    momentMillis = clock.millis();
    try {
      return findEach(wanted.toArray(byte[][]::new), snapshot);
    } finally {
      momentMillis = READS_CLOCK;
    }
  }

  private List<byte @Nullable []> findEach(byte[][] keys, long snapshot) {
    List<byte @Nullable []> values = new ArrayList<>(keys.length);
    boolean usesBatch = keys.length >= MIN_BATCH_KEYS && !state.hasRangeTombstones();
    int batchSize = Math.min(keys.length, BatchSearch.CAPACITY);
    BatchSearch batch = usesBatch ? new BatchSearch(batchSize) : null;
    long[] excluded = new long[batchSize];
    for (int from = 0; from < keys.length; from += BatchSearch.CAPACITY) {
      int to = Math.min(keys.length, from + BatchSearch.CAPACITY);
      if (batch != null) {
        search(batch, keys, from, to, snapshot, excluded);
      }
      for (int i = from; i < to; i++) {
        byte[] value = batch == null ? null : batch.copy(i - from);
        if (value == null) {
          find(keys[i], snapshot);
          value = copy();
        } else {
          filterNegatives += excluded[i - from];
        }
        values.add(value);
      }
    }
    return values;
  }

  /**
   * Searches for a slice of the keys in one batch.
   *
   * @param excluded receives for each key the number of tables that the filters have excluded. It
   *     counts only if the key is found, because {@link #find} counts the other keys itself
   */
  private void search(
      BatchSearch batch, byte[][] keys, int from, int to, long snapshot, long[] excluded) {
    batch.clear();
    long before = filterNegatives;
    for (int i = from; i < to; i++) {
      byte[] next = keys[i];
      long nextHead = order.head(next, 0, next.length);
      OpenTable table = probeFilters(next, nextHead, KeyHash.of(next, 0, next.length));
      excluded[i - from] = filterNegatives - before;
      filterNegatives = before;
      batch.add(table == null ? null : table.reader, next, nextHead);
    }
    batch.run(Trailer.seek(snapshot));
  }

  /**
   * Returns the newest table that may contain a key, or null if there is none or a memtable may
   * contain the key as well. Counts the tables that the filters exclude.
   */
  private @Nullable OpenTable probeFilters(byte[] next, long nextHead, long nextHash) {
    if (state.active.entries.mayContain(nextHash)) {
      return null;
    }
    for (int i = 0; i < state.frozen.size(); i++) {
      if (state.frozen.get(i).source().entries.mayContain(nextHash)) {
        return null;
      }
    }
    TableSet tables = state.tables;
    for (OpenTable table : tables.level(0)) {
      if (table.reader.mayContain(next, nextHead, nextHash)) {
        return table;
      }
      filterNegatives++;
    }
    for (int level : tables.sortedRuns) {
      int index = tables.version.find(level, next, 0, next.length, nextHead);
      if (index >= 0) {
        OpenTable table = tables.level(level)[index];
        if (table.reader.mayContain(next, nextHead, nextHash)) {
          return table;
        }
        filterNegatives++;
      }
    }
    return null;
  }

  /**
   * Searches the sources from newest to oldest. Returns whether an entry has determined the result,
   * which may be that the key has no value.
   */
  private boolean search() {
    if (search(state.active)) {
      return true;
    }
    List<FrozenMemTable> frozen = state.frozen;
    for (int i = 0; i < frozen.size(); i++) { // An iterator would allocate an object per lookup.
      if (search(frozen.get(i).source())) {
        return true;
      }
    }
    TableSet tables = state.tables;
    OpenTable[] level0 = tables.level(0);
    int[] levels = tables.sortedRuns;
    for (int i = 0; i < level0.length; i++) {
      OpenTable table = level0[i];
      updateDeletedAt(table.rangeTombstones);
      boolean isOldestRun = levels.length == 0 && i == level0.length - 1;
      if (isOldestRun ? searchOldestRun(table) : search(table)) {
        return true;
      }
    }
    for (int i = 0; i < levels.length; i++) {
      int level = levels[i];
      updateDeletedAt(tables.rangeTombstones(level));
      int index = tables.version.find(level, key, 0, key.length, head);
      if (index < 0) {
        continue;
      }
      OpenTable table = tables.level(level)[index];
      boolean isOldestRun = i == levels.length - 1;
      if (isOldestRun ? searchOldestRun(table) : search(table)) {
        return true;
      }
    }
    return false;
  }

  private boolean search(MemorySource source) {
    updateDeletedAt(source.rangeTombstones());
    if (!source.entries.mayContain(hash)) {
      return false;
    }
    return source.entries.get(key, 0, key.length, head, Trailer.seek(snapshot), found)
        && (tryResolve() || searchBelowOperand(source));
  }

  /** Steps through the entries of the key that are older than the operand just found. */
  private boolean searchBelowOperand(MemorySource source) {
    Cursor older = source.entries.cursor();
    boolean isResolved = false;
    int steps = 0;
    older.seek(key, 0, key.length, found.trailer() - 1);
    for (; !isResolved && isAtKey(older); older.next(), steps++) {
      found.set(older.trailer(), older.value(), older.valueOffset(), older.valueLength());
      isResolved = tryResolve();
    }
    source.recordFolded(steps);
    return isResolved;
  }

  private boolean isAtKey(Cursor cursor) {
    return cursor.isValid()
        && order.compare(cursor.key(), cursor.keyOffset(), cursor.keyLength(), key, 0, key.length)
            == 0;
  }

  private boolean searchOldestRun(OpenTable table) {
    boolean skipsFilter = oldestRunHits >= HITS_TO_SKIP_FILTERS;
    boolean isHit = skipsFilter ? searchBlocks(table) : search(table);
    oldestRunHits = isHit ? oldestRunHits + 1 : 0;
    return isHit;
  }

  private boolean search(OpenTable table) {
    if (!table.reader.mayContain(key, head, hash)) {
      filterNegatives++;
      return false;
    }
    return searchBlocks(table);
  }

  private boolean searchBlocks(OpenTable table) {
    long newest = Trailer.seek(snapshot);
    long seek = newest;
    while (table.reader.get(key, 0, key.length, head, seek, found)) {
      if (tryResolve()) {
        return true;
      }
      seek = found.trailer() - 1; // Continues with the next older entry of the key.
    }
    if (seek == newest) {
      filterFalsePositives++;
    }
    return false;
  }

  private void updateDeletedAt(RangeTombstones tombstones) {
    if (!tombstones.isEmpty()) {
      deletedAt = Math.max(deletedAt, tombstones.newestCoveringForReader(key, snapshot));
    }
  }

  /**
   * Sets the result from the entry just found. If that entry is a merge operand, collects it
   * instead and returns false, because older entries are needed as well.
   */
  private boolean tryResolve() {
    long trailer = found.trailer();
    if (Trailer.sequence(trailer) < deletedAt) {
      resolveToDeletion();
      return true;
    }
    switch (Trailer.kind(trailer)) {
      case Trailer.PUT -> resolveToValue(/* headerBytes= */ 0);
      case Trailer.PUT_UNTIL ->
          resolveToExpiringValue(BatchFormat.longAt(found.value(), found.offset()));
      case Trailer.MERGE -> {
        if (operands.isEmpty()) {
          operands = new ArrayList<>();
        }
        operands.add(copy(/* headerBytes= */ 0));
        return false;
      }
      default -> resolveToDeletion();
    }
    return true;
  }

  private void resolveToExpiringValue(long untilMillis) {
    if (momentMillis == READS_CLOCK ? clock.isOver(untilMillis) : untilMillis <= momentMillis) {
      resolveToDeletion();
      return;
    }
    if (operands.isEmpty()) { // Otherwise the key outlives this value.
      expiryMillis = untilMillis;
    }
    resolveToValue(Long.BYTES);
  }

  private void resolveToValue(int headerBytes) {
    if (!operands.isEmpty()) {
      merge(copy(headerBytes));
    } else {
      value = found.value();
      valueOffset = found.offset() + headerBytes;
      valueLength = found.length() - headerBytes;
    }
  }

  private void resolveToDeletion() {
    if (!operands.isEmpty()) {
      merge(null);
    }
  }

  private byte[] copy(int headerBytes) {
    int from = found.offset() + headerBytes;
    return Arrays.copyOfRange(found.value(), from, found.offset() + found.length());
  }

  private void merge(byte @Nullable [] oldest) {
    byte[] folded = OperandMerger.fold(merge, key, oldest, operands);
    operands = List.of();
    value = folded;
    valueOffset = 0;
    valueLength = folded.length;
  }

  /** Returns a copy of the value, or null if there is none. */
  public byte @Nullable [] copy() {
    return value == null ? null : Arrays.copyOfRange(value, valueOffset, valueOffset + valueLength);
  }

  /**
   * Copies as much of the value as fits into the array. Returns the length of the whole value, or
   * -1 if there is none.
   */
  public int copyTo(byte[] target) {
    if (value == null) {
      return -1;
    }
    System.arraycopy(value, valueOffset, target, 0, Math.min(valueLength, target.length));
    return valueLength;
  }

  /** Returns the value in place, or null if there is none. */
  public @Nullable ByteBuffer view() {
    return value == null
        ? null
        : ByteBuffer.wrap(value, valueOffset, valueLength).slice().asReadOnlyBuffer();
  }

  /** Returns when the key loses its value, or {@link Long#MAX_VALUE} if that never happens. */
  public long expiryMillis() {
    return expiryMillis;
  }
}
