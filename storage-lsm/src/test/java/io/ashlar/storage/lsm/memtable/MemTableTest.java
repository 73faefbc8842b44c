package io.ashlar.storage.lsm.memtable;

import static io.ashlar.storage.lsm.memtable.Texts.at;
import static io.ashlar.storage.lsm.memtable.Texts.backwards;
import static io.ashlar.storage.lsm.memtable.Texts.forwards;
import static io.ashlar.storage.lsm.memtable.Texts.get;
import static io.ashlar.storage.lsm.memtable.Texts.put;
import static io.ashlar.storage.lsm.memtable.Texts.seek;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("jdk")
class MemTableTest {
  private final ChunkPool pool = new ChunkPool(1 << 20);
  private final MemTableAllocator allocator = new MemTableAllocator(pool);
  private final MemTable table = new MemTable(KeyComparator.bytewise(), allocator);

  @BeforeEach
  void useWholeChunksAsABusyStoreDoes() {
    allocator.expectSize(0, 1 << 20);
  }

  @Test
  void findsTheNewestEntryThatAReaderMaySee() {
    put(table, "apple", 1, "green");
    put(table, "apple", 5, "red");

    assertThat(get(table, "apple", 9)).isEqualTo("red");
    assertThat(get(table, "apple", 4)).isEqualTo("green");
    assertThat(get(table, "apple", 0)).isNull();
  }

  @Test
  void findsNoOtherKeyInPlaceOfAMissingOne() {
    put(table, "apples", 1, "many");
    put(table, "a much longer key", 2, "with the same head as the next one");

    assertThat(get(table, "apple", 9)).isNull();
    assertThat(get(table, "a much longer kez", 9)).isNull();
    assertThat(get(table, "a much l", 9)).isNull();
    assertThat(get(table, "zebra", 9)).isNull();
  }

  @Test
  void scansKeysInOrderAndVersionsNewestFirst() {
    put(table, "b", 1, "1");
    put(table, "a", 2, "2");
    put(table, "b", 3, "3");
    put(table, "", 4, "4");

    assertThat(forwards(table)).containsExactly("@4=4", "a@2=2", "b@3=3", "b@1=1");
    assertThat(backwards(table)).containsExactly("b@1=1", "b@3=3", "a@2=2", "@4=4");
  }

  @Test
  void cursorCanReverseAtAnyEntry() {
    put(table, "a", 1, "1");
    put(table, "b", 2, "2");
    put(table, "b", 3, "3");
    Cursor cursor = table.cursor();

    seek(cursor, "b", 2);
    assertThat(at(cursor)).isEqualTo("b@2=2");
    cursor.previous();
    assertThat(at(cursor)).isEqualTo("b@3=3");
    cursor.next();
    assertThat(at(cursor)).isEqualTo("b@2=2");
    cursor.next();
    assertThat(at(cursor)).isEqualTo("nowhere");
  }

  @Test
  void cursorIsInvalidInAnEmptyTable() {
    Cursor cursor = table.cursor();
    assertThat(at(cursor)).isEqualTo("nowhere");

    cursor.seekToFirst();
    assertThat(at(cursor)).isEqualTo("nowhere");
    cursor.seekToLast();
    assertThat(at(cursor)).isEqualTo("nowhere");
    assertThat(table.isEmpty()).isTrue();
    assertThat(table.entries()).isZero();
  }

  @Test
  void cursorSeesEntriesAddedAheadOfIt() {
    put(table, "a", 1, "1");
    put(table, "c", 2, "2");
    Cursor cursor = table.cursor();
    cursor.seekToFirst();

    put(table, "b", 3, "3");
    cursor.next();

    assertThat(at(cursor)).isEqualTo("b@3=3");
  }

  /** A pitfall. Fails if {@code EntryBytes} keeps the source in place of a copy. */
  @Test
  void aCallerMutatingTheKeyArrayAfterPutChangesNothing() {
    byte[] reused = {'k', 'v'};
    table.add(Trailer.of(1, Trailer.PUT), reused, 0, 1, 1, 1);

    Arrays.fill(reused, (byte) 'x');

    assertThat(forwards(table)).containsExactly("k@1=v");
  }

  @Test
  void comparesBytesAsUnsigned() {
    byte[] keys = {(byte) 0xFF, 0x7F, (byte) 0x80, 0x00};
    for (int i = 0; i < keys.length; i++) {
      table.add(Trailer.of(i, Trailer.PUT), keys, i, 1, 0, 0);
    }

    byte[] walked = new byte[keys.length];
    Cursor cursor = table.cursor();
    cursor.seekToFirst();
    for (int i = 0; i < walked.length; i++, cursor.next()) {
      walked[i] = cursor.key()[cursor.keyOffset()];
    }

    assertThat(walked).containsExactly(0x00, 0x7F, 0x80, 0xFF);
  }

  /**
   * A pitfall: memtable chunk recycled under an iterator, snapshot or scoped reader. Fails if
   * {@code ReaderCount} runs its action without looking at the sum.
   */
  @Test
  void aMemtableChunkIsNotRecycledUnderAnIteratorSnapshotOrScopedReader() {
    put(table, "a", 1, "old");
    assertThat(table.acquire()).isTrue();
    Cursor cursor = table.cursor();
    cursor.seekToFirst();

    table.retire();
    put(new MemTable(KeyComparator.bytewise(), allocator), "b", 2, "new");

    assertThat(at(cursor)).isEqualTo("a@1=old");
    assertThat(get(table, "a", 9)).isEqualTo("old");
    assertThat(pool.idleBytes()).isZero();

    table.release();
    assertThat(pool.idleBytes()).isEqualTo(3 * ChunkPool.CHUNK_BYTES);
  }

  @Test
  void rejectsWritesAfterRetirementAndReadsAfterTheLastRelease() {
    put(table, "a", 1, "1");
    assertThat(table.acquire()).isTrue();
    table.retire();

    assertThat(table.acquire()).isFalse();
    assertThatIllegalStateException()
        .isThrownBy(() -> put(table, "b", 2, "2"))
        .withMessageContaining("accepts no more writes");
    assertThat(get(table, "a", 1)).isEqualTo("1");

    table.release();
    assertThatIllegalStateException().isThrownBy(() -> get(table, "a", 1));
    assertThatIllegalStateException().isThrownBy(table::cursor);
  }

  @Test
  void holdsEntriesLargerThanAChunk() {
    String large = "x".repeat(3 * ChunkPool.CHUNK_BYTES);
    put(table, "a", 1, "small");
    put(table, "b", 2, large);
    put(table, large, 3, "c");

    assertThat(get(table, "a", 9)).isEqualTo("small");
    assertThat(get(table, "b", 9)).isEqualTo(large);
    assertThat(get(table, large, 9)).isEqualTo("c");
    long expected = 2L * large.length() + ChunkPool.CHUNK_BYTES;
    assertThat(table.bytes()).isBetween(expected, expected + 1000);

    table.retire();
    assertThat(pool.idleBytes()).isEqualTo(3 * ChunkPool.CHUNK_BYTES);
  }

  /** Fails if {@code bytes()} leaves the filter out. */
  @Test
  void countsItsFilterAsMemory() {
    assertThat(table.allocatedBytes()).as("before the first entry").isLessThan(256);
    put(table, "a", 1, "1");

    assertThat(table.bytes()).isGreaterThanOrEqualTo(ChunkPool.CHUNK_BYTES);
  }

  @Test
  void smallTableKeepsMostOfItsMemoryForEntries() {
    long size = 64 << 10;
    MemTable small =
        new MemTable(
            KeyComparator.bytewise(), new MemTableAllocator(new ChunkPool(0), size, () -> size));
    put(small, "a", 1, "1");

    assertThat(small.allocatedBytes()).isLessThan(size / 8);
  }

  @Test
  void keepsRangeTombstonesAlongsideEntries() {
    RangeTombstone first = new RangeTombstone(new byte[] {1}, new byte[] {2}, 1);
    RangeTombstone second = new RangeTombstone(new byte[] {3}, new byte[] {4}, 2);

    table.deleteRange(first);
    List<RangeTombstone> before = table.rangeTombstones();
    assertThat(table.rangeTombstones()).isSameAs(before);
    table.deleteRange(second);

    assertThat(before).containsExactly(first);
    assertThat(table.rangeTombstones()).containsExactly(first, second);
    assertThat(table.isEmpty()).isFalse();
    assertThat(table.entries()).isZero();
  }

  @Test
  void countsEntriesAndBytes() {
    table.prepare();
    long empty = table.bytes();
    for (int i = 0; i < 10_000; i++) {
      put(table, String.format(Locale.ROOT, "%016d", i * 7919 % 10_000), i, "v".repeat(100));
    }

    assertThat(table.entries()).isEqualTo(10_000);
    assertThat(table.bytes() - empty).isBetween(10_000L * 116, 10_000L * (116 + 48));
  }

  @Test
  void usesTheComparatorForOrderAndEquality() {
    MemTable reversed = new MemTable(new ReverseOrder(), allocator);
    put(reversed, "a", 1, "1");
    put(reversed, "b", 2, "2");

    FoundEntry found = new FoundEntry();
    assertThat(reversed.get(new byte[] {'a'}, 0, 1, 0, Trailer.seek(9), found)).isTrue();
    assertThat(forwards(reversed)).containsExactly("b@2=2", "a@1=1");
  }

  /**
   * Fails if each value of 32 KiB takes a whole chunk, because a memtable of 1 GiB would then run
   * out of addresses.
   */
  @Test
  void addressesSufficeForTwoGibibytesOfAnyEntrySize() {
    long chunksPerMemTable = (1L << 32) / ChunkPool.CHUNK_BYTES;
    for (int length : new int[] {32 << 10, 44 << 10, 64 << 10}) {
      EntryBytes entries = new EntryBytes(allocator);
      byte[] value = new byte[length];
      int last = 0;
      for (int i = 0; i < 12; i++) {
        last = entries.add(value, 0, 0, 0, length);
      }

      long bytesPerChunk = 12L * length / (last / ChunkPool.CHUNK_BYTES + 1);
      assertThat(bytesPerChunk * chunksPerMemTable).isGreaterThanOrEqualTo(2L << 30);
    }
  }
}
