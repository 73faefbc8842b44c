package io.ashlar.storage.lsm.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.ashlar.storage.lsm.cache.BlockCache;
import io.ashlar.storage.lsm.compression.Codecs;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.PrefixRule;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Tables of random shape and content against a sorted list of the same entries. */
@Tag("long")
@Tag("generated")
class TableModelTest {
  private static final int TABLES = Tier.select(2, 3, 200);
  private static final CompressionCodec[] CODECS = {Codecs.none(), Codecs.lz4(), Codecs.zstd(1)};

  @TempDir private Path directory;

  @Seeds(value = 25, quick = 6)
  void readsAsASortedListDoes(SeededRandom random) throws IOException {
    for (int i = 0; i < TABLES; i++) {
      KeyComparator order =
          random.nextInt(3) == 0 ? ReverseOrder.INSTANCE : KeyComparator.bytewise();
      TableOptions options =
          new TableOptions(
              order,
              64 << random.nextInt(8),
              1 << random.nextInt(6),
              CODECS[random.nextInt(CODECS.length)],
              random.nextInt(12),
              PrefixRule.NONE,
              random.nextLong());
      List<SampleEntry> model = entries(random, order);
      Path path = directory.resolve("table");
      SampleTable.write(path, options, model);

      BlockCache cache = new BlockCache(random.nextInt(200_000));
      try (TableReader table = SampleTable.open(path, options, cache)) {
        new Walk(table, order, model, random).check();
      }
      assertThat(cache.usedBytes()).isZero();
      Files.delete(path);
    }
  }

  /** Keys that begin alike, end in zeros or are prefixes of each other, some in many versions. */
  private static List<SampleEntry> entries(SeededRandom random, KeyComparator order) {
    TreeSet<SampleEntry> sorted =
        new TreeSet<>((a, b) -> {
          int byKey = order.compare(a.key(), 0, a.key().length, b.key(), 0, b.key().length);
          return byKey != 0 ? byKey : Long.compareUnsigned(b.trailer(), a.trailer());
        });
    KeyShape shape = KeyShape.values()[random.nextInt(KeyShape.values().length)];
    int number = 1 + random.nextInt(random.nextBoolean() ? 20 : 400);
    long sequences = 1L << random.nextInt(57);
    boolean large = number < 20 && random.nextInt(10) == 0;
    int valueLength = random.nextInt(large ? 2 << 20 : 200);
    boolean sameLength = random.nextBoolean();
    for (int i = 0; i < number; i++) {
      byte[] value = new byte[sameLength ? valueLength : random.nextInt(valueLength + 1)];
      if (random.nextBoolean()) {
        random.nextBytes(value);
      }
      int kinds = value.length < Long.BYTES ? 3 : 4; // An expiring value begins with its time.
      long trailer = Trailer.of(random.nextLong(sequences), random.nextInt(kinds));
      sorted.add(new SampleEntry(shape.draw(random), trailer, value));
    }
    return new ArrayList<>(sorted);
  }

  private enum KeyShape {
    /** Of two letters, so that most keys are there and begin like others. */
    DENSE {
      @Override
      byte[] draw(SeededRandom random) {
        byte[] key = new byte[random.nextInt(9)];
        for (int i = 0; i < key.length; i++) {
          key[i] = (byte) (random.nextBoolean() ? 0 : 0xFF);
        }
        return key;
      }
    },
    RANDOM {
      @Override
      byte[] draw(SeededRandom random) {
        byte[] key = new byte[random.nextInt(40)];
        random.nextBytes(key);
        return key;
      }
    },
    NUMBERED {
      @Override
      byte[] draw(SeededRandom random) {
        return String.format("user:%012d", random.nextInt(500)).getBytes(UTF_8);
      }
    },
    /** Up to 64 KiB, equal but for their last bytes. */
    LONG {
      @Override
      byte[] draw(SeededRandom random) {
        byte[] key = new byte[(random.nextInt(8) == 0 ? 65_533 : 300) + random.nextInt(3)];
        key[key.length - 1 - random.nextInt(2)] = (byte) random.nextInt(50);
        return key;
      }
    };

    abstract byte[] draw(SeededRandom random);
  }

  /** Compares a table with the list, at every entry and around it. */
  private record Walk(
      TableReader table, KeyComparator order, List<SampleEntry> model, SeededRandom random) {
    void check() {
      checkForwards(table.cursor(ReadPurpose.COMPACTION));
      Cursor cursor = table.cursor(random.nextBoolean() ? ReadPurpose.QUERY : ReadPurpose.SCAN);
      checkForwards(cursor);
      cursor.seekToLast();
      for (int i = model.size() - 1; i >= 0; i--) {
        expect(cursor, i);
        cursor.previous();
      }
      expect(cursor, -1);
      for (int i = 0; i < 200; i++) {
        byte[] key =
            random.nextBoolean()
                ? model.get(random.nextInt(model.size())).key()
                : KeyShape.values()[random.nextInt(3)].draw(random);
        long sequence = random.nextLong(1L << random.nextInt(57));
        int first = firstAt(key, Trailer.seek(sequence));
        checkGet(key, sequence, first);
        cursor.seek(key, 0, key.length, Trailer.seek(sequence));
        wander(cursor, first);
      }
      table.verify();
    }

    private void checkForwards(Cursor cursor) {
      cursor.seekToFirst();
      for (int i = 0; i < model.size(); i++) {
        expect(cursor, i);
        cursor.next();
      }
      expect(cursor, model.size());
    }

    private void checkGet(byte[] key, long sequence, int first) {
      boolean there =
          first < model.size()
              && order.compare(
                      model.get(first).key(), 0, model.get(first).key().length, key, 0, key.length)
                  == 0;
      assertThat(SampleTable.get(table, order, key, sequence))
          .isEqualTo(there ? model.get(first) : null);
    }

    private enum Move {
      @Weight(2)
      NEXT,
      @Weight(2)
      PREVIOUS,
      SEEK_IN_PLACE
    }

    /** A few steps there and back, and a seek to where the cursor is by its own key. */
    private void wander(Cursor cursor, int from) {
      int at = from;
      expect(cursor, at);
      for (int step = 0; step < 8 && cursor.isValid(); step++) {
        switch (Choices.sample(random, Move.class)) {
          case NEXT -> {
            cursor.next();
            at++;
          }
          case PREVIOUS -> {
            cursor.previous();
            at--;
          }
          case SEEK_IN_PLACE ->
              cursor.seek(cursor.key(), cursor.keyOffset(), cursor.keyLength(), cursor.trailer());
        }
        expect(cursor, at);
      }
    }

    private void expect(Cursor cursor, int index) {
      if (!isAt(cursor, index)) {
        assertThat(cursor.isValid() ? SampleEntry.at(cursor) : null)
            .as("entry %d of %d", index, model.size())
            .isEqualTo(index >= 0 && index < model.size() ? model.get(index) : null);
        fail("wrong head at entry %d", index);
      }
    }

    /** Without AssertJ and copies of large values, which would take most of the time. */
    private boolean isAt(Cursor cursor, int index) {
      if (index < 0 || index >= model.size()) {
        return !cursor.isValid();
      }
      SampleEntry entry = model.get(index);
      return cursor.isValid()
          && cursor.trailer() == entry.trailer()
          && equal(cursor.key(), cursor.keyOffset(), cursor.keyLength(), entry.key())
          && equal(cursor.value(), cursor.valueOffset(), cursor.valueLength(), entry.value())
          && cursor.head() == order.head(cursor.key(), cursor.keyOffset(), cursor.keyLength());
    }

    private static boolean equal(byte[] bytes, int offset, int length, byte[] expected) {
      return Arrays.equals(bytes, offset, offset + length, expected, 0, expected.length);
    }

    /** The first entry at or after a key and trailer, by looking at all. */
    private int firstAt(byte[] key, long trailer) {
      int index = 0;
      while (index < model.size() && isBefore(model.get(index), key, trailer)) {
        index++;
      }
      return index;
    }

    private boolean isBefore(SampleEntry entry, byte[] key, long trailer) {
      int byKey = order.compare(entry.key(), 0, entry.key().length, key, 0, key.length);
      return byKey < 0 || byKey == 0 && Long.compareUnsigned(entry.trailer(), trailer) > 0;
    }
  }
}
