package io.ashlar.storage.lsm.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.random.OperationGenerator;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/**
 * Whatever is written and asked, a memtable and a sorted batch of the same writes behave as a
 * {@link TreeMap} does. Keys are short, of few different bytes, and often prefixes of each other,
 * so that heads and links seldom decide alone.
 */
@Tag("long")
@Tag("generated")
class MemoryRunModelTest {
  private static final byte[] BYTES = {0, 1, 0x7F, (byte) 0x80, (byte) 0xFF};
  private static final int KEYS = 300;
  private static final OperationGenerator<Operation> OPERATIONS =
      OperationGenerator.<Operation>builder()
          .with(6, random -> new Put(random.nextInt(KEYS), random.nextInt(40)))
          .with(2, random -> new PutNext(1 + random.nextInt(20)))
          .with(4, random -> new Get(random.nextInt(KEYS), random.nextDouble()))
          .with(2, random -> new Walk(random.nextInt(KEYS), random.nextDouble(), random.nextInt()))
          .build();

  private interface Operation {}

  private record Put(int key, int valueLength) implements Operation {}

  /** Some keys in ascending order, as a sorted load has them. */
  private record PutNext(int count) implements Operation {}

  private record Get(int key, double age) implements Operation {}

  /** From a key on, forwards and backwards as the bits say. */
  private record Walk(int key, double age, int moves) implements Operation {}

  @Seeds(12)
  void behaveLikeASortedMap(SeededRandom random) {
    OPERATIONS.check(random, 600, new Run(KeyComparator.bytewise(), new byte[0])::apply);
  }

  /** A third of the keys has the prefix, the others are before or after it. */
  @Seeds(6)
  void behaveLikeASortedMapWhenManyKeysLackTheExpectedPrefix(SeededRandom random) {
    OPERATIONS.check(random, 600, new Run(KeyComparator.bytewise(), new byte[] {0, 1})::apply);
  }

  @Seeds(6)
  void behaveLikeASortedMapWithACustomComparator(SeededRandom random) {
    OPERATIONS.check(random, 600, new Run(new ReverseOrder(), new byte[] {0, 1})::apply);
  }

  private static byte[] key(int number) {
    SeededRandom digits = SeededRandom.of(number);
    byte[] key = new byte[digits.nextInt(13)];
    for (int i = 0; i < key.length; i++) {
      key[i] = BYTES[digits.nextInt(i < 6 ? 2 : BYTES.length)];
    }
    return key;
  }

  @SuppressWarnings("ArrayRecordComponent") // Compared by the map's comparator.
  private record Version(byte[] key, long trailer) {}

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Run(KeyComparator order, byte[] expectedPrefix) {
    void apply(List<Operation> operations) {
      Comparator<Version> versions =
          Comparator.comparing(
                  Version::key, (a, b) -> order.compare(a, 0, a.length, b, 0, b.length))
              .thenComparing(Version::trailer, (a, b) -> Long.compareUnsigned(b, a));
      TreeMap<Version, byte[]> model = new TreeMap<>(versions);
      MemTableAllocator allocator = new MemTableAllocator(new ChunkPool(0));
      allocator.expectPrefix(expectedPrefix);
      SkipList list = new SkipList(order, allocator);
      long sequence = 0;
      for (Operation operation : operations) {
        if (operation instanceof Put put) {
          add(model, list, key(put.key), ++sequence, put.valueLength);
        } else if (operation instanceof PutNext next) {
          byte[] key = {1, 0, 0, 0, 0, 0, 0, 0, 0};
          for (int i = 0; i < next.count; i++) {
            key[8] = (byte) i;
            add(model, list, key.clone(), ++sequence, i);
          }
        } else if (operation instanceof Get get) {
          Version target = new Version(key(get.key), Trailer.seek((long) (get.age * sequence)));
          checkGet(
              model,
              (key, offset, length, head, trailer, found) ->
                  list.get(key, offset, length, trailer, found),
              target);
        } else if (operation instanceof Walk walk) {
          Version target = new Version(key(walk.key), Trailer.seek((long) (walk.age * sequence)));
          checkWalk(model, new SkipListCursor(list), target, walk.moves);
        }
      }
      assertThat(SkipListInvariants.check(list)).isEqualTo(model.size());

      SortedBatch batch = batch(model);
      assertThat(batch.entries()).isEqualTo(model.size());
      for (Operation operation : operations) {
        if (operation instanceof Get get) {
          Version target = new Version(key(get.key), Trailer.seek((long) (get.age * sequence)));
          checkGet(model, batch::get, target);
        } else if (operation instanceof Walk walk) {
          Version target = new Version(key(walk.key), Trailer.seek((long) (walk.age * sequence)));
          checkWalk(model, batch.cursor(), target, walk.moves);
        }
      }
    }

    private void add(
        TreeMap<Version, byte[]> model, SkipList list, byte[] key, long sequence, int valueLength) {
      byte[] value = new byte[valueLength];
      Arrays.fill(value, (byte) sequence);
      byte[] source = Arrays.copyOf(key, key.length + valueLength);
      System.arraycopy(value, 0, source, key.length, valueLength);
      long trailer = Trailer.of(sequence, Trailer.PUT);
      list.add(trailer, source, 0, key.length, key.length, valueLength);
      model.put(new Version(key, trailer), value);
    }

    /** The same entries in the order they were written, behind some bytes that do not count. */
    private SortedBatch batch(TreeMap<Version, byte[]> model) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      bytes.write(7);
      Map<Long, Map.Entry<Version, byte[]>> written = new TreeMap<>();
      for (Map.Entry<Version, byte[]> entry : model.entrySet()) {
        written.put(entry.getKey().trailer, entry);
      }
      for (Map.Entry<Version, byte[]> entry : written.values()) {
        bytes.writeBytes(entry.getKey().key);
        bytes.writeBytes(entry.getValue());
      }
      byte[] source = bytes.toByteArray();
      SortedBatch.Builder builder = SortedBatch.builder(order, source, 1, source.length - 1);
      int at = 1;
      for (Map.Entry<Version, byte[]> entry : written.values()) {
        int keyLength = entry.getKey().key.length;
        int valueLength = entry.getValue().length;
        builder.add(entry.getKey().trailer, at, keyLength, at + keyLength, valueLength);
        at += keyLength + valueLength;
      }
      Arrays.fill(source, (byte) 9);
      return builder.build();
    }

    private void checkGet(TreeMap<Version, byte[]> model, Lookup lookup, Version target) {
      Map.Entry<Version, byte[]> expected = model.ceilingEntry(target);
      byte[] key = target.key;
      if (expected != null
          && order.compare(
                  expected.getKey().key, 0, expected.getKey().key.length, key, 0, key.length)
              != 0) {
        expected = null;
      }
      FoundEntry found = new FoundEntry();
      long head = order.head(key, 0, key.length);

      boolean isFound = lookup.get(key, 0, key.length, head, target.trailer, found);

      assertThat(isFound).isEqualTo(expected != null);
      if (expected != null) {
        assertThat(found.trailer()).isEqualTo(expected.getKey().trailer);
        assertThat(
                Arrays.copyOfRange(found.value(), found.offset(), found.offset() + found.length()))
            .isEqualTo(expected.getValue());
      }
    }

    private void checkWalk(
        TreeMap<Version, byte[]> model, Cursor cursor, Version target, int moves) {
      cursor.seek(target.key, 0, target.key.length, target.trailer);
      Map.Entry<Version, byte[]> expected = model.ceilingEntry(target);
      checkAt(cursor, expected);
      for (int bits = moves; bits != 0 && expected != null; bits >>>= 1) {
        if ((bits & 1) == 0) {
          cursor.next();
          expected = model.higherEntry(expected.getKey());
        } else {
          cursor.previous();
          expected = model.lowerEntry(expected.getKey());
        }
        checkAt(cursor, expected);
      }
      cursor.seekToLast();
      checkAt(cursor, model.lastEntry());
      cursor.seekToFirst();
      checkAt(cursor, model.firstEntry());
    }

    private void checkAt(Cursor cursor, Map.@Nullable Entry<Version, byte[]> expected) {
      assertThat(cursor.isValid()).isEqualTo(expected != null);
      if (expected != null) {
        byte[] key = expected.getKey().key;
        int end = cursor.keyOffset() + cursor.keyLength();
        assertThat(Arrays.copyOfRange(cursor.key(), cursor.keyOffset(), end)).isEqualTo(key);
        assertThat(cursor.trailer()).isEqualTo(expected.getKey().trailer);
        assertThat(cursor.head()).isEqualTo(order.head(key, 0, key.length));
        int valueEnd = cursor.valueOffset() + cursor.valueLength();
        assertThat(Arrays.copyOfRange(cursor.value(), cursor.valueOffset(), valueEnd))
            .isEqualTo(expected.getValue());
      }
    }
  }

  private interface Lookup {
    boolean get(byte[] key, int offset, int length, long head, long seekTrailer, FoundEntry found);
  }
}
