package io.ashlar.storage.lsm.examples;

import static io.ashlar.testkit.files.CrashPolicy.LOSE_UNSYNCED;
import static io.ashlar.testkit.files.CrashPolicy.PROCESS_KILL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.LsmView;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.storage.lsm.Snapshot;
import io.ashlar.storage.lsm.TypedStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.storage.lsm.spi.PrefixExtractor;
import io.ashlar.testkit.files.CrashFileSystem;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The most common uses of this library. Begin reading here. */
@Tag("jdk")
class LsmStoreExampleTest {
  @TempDir Path directory;

  record SightingKey(String park, LocalDate day) {}

  record Sighting(String bird, int count) {}

  @Test
  void keepsRecordsUnderACompositeKey() {
    StorageCodec<SightingKey> keys = StorageCodec.recordKeys(SightingKey.class);
    StorageCodec<Sighting> values = StorageCodec.recordValues(Sighting.class);
    SightingKey mayDay = new SightingKey("Hyde", LocalDate.of(2030, 5, 1));
    try (LsmStore store = LsmStore.open(directory)) {
      store.typed("seen", keys, values).put(mayDay, new Sighting("owl", 3));
    }

    try (LsmStore store = LsmStore.open(directory)) {
      assertThat(store.typed("seen", keys, values).get(mayDay)).isEqualTo(new Sighting("owl", 3));
    }
  }

  @Test
  void prefixScanFindsTheKeysThatWereNotDeleted() {
    List<String> birds = new ArrayList<>();
    try (LsmStore store = LsmStore.open(directory)) {
      store.put(bytes("bird:owl"), bytes("night"));
      store.put(bytes("bird:lark"), bytes("morning"));
      store.put(bytes("bird:dodo"), bytes("past"));
      store.put(bytes("cat:tom"), bytes("always"));
      store.delete(bytes("bird:dodo"));
    }
    try (LsmStore store = LsmStore.open(directory)) {
      // snippet: scan
      ReadOptions range = ReadOptions.ofDefaults().prefix(bytes("bird:")); // or from(a).to(b)
      try (LsmIterator iterator = store.iterator(range)) { // must be closed
        for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
          birds.add(text(iterator.key()) + " sings in the " + text(iterator.value()));
        }
      }
      // end
    }

    assertThat(birds)
        .containsExactly("bird:lark sings in the morning", "bird:owl sings in the night");
  }

  @Test
  void scansBetweenTwoKeys() {
    try (LsmStore store = LsmStore.open(directory)) {
      // snippet: range
      TypedStore<Double, String> cities =
          store.typed("cities", StorageCodec.doubles(), StorageCodec.strings());
      cities.put(-33.9, "Sydney"); // by latitude
      cities.put(-1.3, "Nairobi");
      cities.put(1.4, "Singapore");
      cities.put(59.9, "Oslo");
      List<String> tropical = new ArrayList<>();
      cities.forEach(-23.4, 23.4, (latitude, city) -> tropical.add(city)); // Nairobi, Singapore
      // end

      assertThat(tropical).containsExactly("Nairobi", "Singapore");
    }
  }

  @Test
  void bufferedWriteSurvivesAKillWithoutWaitingForTheDisk() {
    // snippet: buffered
    WriteOptions buffered = WriteOptions.ofDefaults().with(Durability.OS_BUFFERED);
    LsmOptions options = LsmOptions.builder().writeOptions(buffered).build();
    // end
    CrashFileSystem disk = CrashFileSystem.create();
    CrashFileSystem afterKill;
    try (LsmStore store = LsmStore.open(disk.getPath("/clicks"), options)) {
      store.put(bytes("ann"), bytes("1"));
      afterKill = disk.crash(PROCESS_KILL, new Random(1));
    }

    try (LsmStore store = LsmStore.open(afterKill.getPath("/clicks"))) {
      assertThat(text(store.get(bytes("ann")))).isEqualTo("1");
    }
  }

  @Test
  void batchSurvivesAPowerLoss() {
    CrashFileSystem disk = CrashFileSystem.create(); // A disk in memory, which can be crashed.
    CrashFileSystem afterPowerLoss;
    try (LsmStore store = LsmStore.open(disk.getPath("/bank"))) {
      // snippet: batch
      WriteBatch transfer = new WriteBatch();
      transfer.put(bytes("ann"), bytes("50"));
      transfer.put(bytes("bob"), bytes("20"));
      store.write(transfer); // survives a power loss when it returns
      // end
      afterPowerLoss = disk.crash(LOSE_UNSYNCED, new Random(1));
    }

    try (LsmStore store = LsmStore.open(afterPowerLoss.getPath("/bank"))) {
      assertThat(text(store.get(bytes("ann")))).isEqualTo("50");
      assertThat(text(store.get(bytes("bob")))).isEqualTo("20");
    }
  }

  @Test
  void snapshotIgnoresLaterWrites() {
    try (LsmStore store = LsmStore.open(directory)) {
      store.put(bytes("k"), bytes("old"));
      // snippet: snapshot
      try (Snapshot before = store.snapshot()) {
        store.put(bytes("k"), bytes("new"));
        store.compact(); // keeps the values that the snapshot sees
        assertThat(text(before.get(bytes("k")))).isEqualTo("old");
      }
      // end

      assertThat(text(store.get(bytes("k")))).isEqualTo("new");
    }
  }

  @Test
  void readsValuesWithoutACopy() {
    try (LsmStore store = LsmStore.open(directory)) {
      store.put(bytes("n"), ByteBuffer.allocate(Long.BYTES).putLong(42).array());
      // snippet: reading
      Long number = store.get(bytes("n"), ByteBuffer::getLong); // reads the value in place
      byte[] target = new byte[8];
      int length = store.get(bytes("n"), target); // allocates nothing; -1 if there is no value
      // end

      assertThat(number).isEqualTo(42);
      assertThat(length).isEqualTo(8);
      assertThat(ByteBuffer.wrap(target).getLong()).isEqualTo(42);
    }
  }

  @Test
  void prefixScanSkipsATableWhoseFilterLacksThePrefix() {
    // snippet: prefix-filter
    PrefixExtractor withoutDate = PrefixExtractor.withoutSuffix("2027-01-01".length());
    LsmOptions options = LsmOptions.builder().prefixExtractor(withoutDate).build();
    ReadOptions visitsOfAnn = ReadOptions.ofDefaults().exactPrefix(bytes("ann/"));
    // end
    try (LsmStore store = LsmStore.open(directory, options)) {
      store.put(bytes("abe/2027-01-01"), bytes("Richmond"));
      store.put(bytes("bob/2027-01-01"), bytes("Kew"));
      store.flush(); // The keys of this table surround those of Ann.
      store.put(bytes("ann/2027-01-01"), bytes("Hyde Park"));

      try (LsmIterator visits = store.iterator(visitsOfAnn)) {
        visits.seekToFirst();
        assertThat(text(visits.value())).isEqualTo("Hyde Park");
        visits.next();
        assertThat(visits.isValid()).isFalse();
      }
      assertThat(store.stats().filterNegatives()).as("skipped tables").isOne();
    }
  }

  @Test
  void mergeIncrementsACounterWithoutReadingIt() {
    // snippet: merge
    MergeOperator sum =
        new MergeOperator() {
          @Override
          public String name() {
            return "sum.v1";
          }

          @Override
          public byte[] merge(byte[] key, byte[] older, byte[] newer) {
            return older == null ? newer : number(number(older) + number(newer));
          }
        };
    LsmOptions options = LsmOptions.builder().mergeOperator(sum).build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      store.merge(bytes("visits"), number(1));
      store.merge(bytes("visits"), number(2));
      assertThat(number(store.get(bytes("visits")))).isEqualTo(3);
    }
    // end
  }

  @Test
  void valuesExpireAfterTheirTimeToLive() {
    Instant[] now = {Instant.EPOCH};
    InstantSource clock = () -> now[0];
    LsmOptions options = LsmOptions.builder().clock(clock).build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      store.put(bytes("session"), bytes("without end"));
      store.put(bytes("session"), bytes("ann"), Duration.ofMinutes(30));

      assertThat(text(store.get(bytes("session")))).isEqualTo("ann");
      now[0] = now[0].plus(Duration.ofMinutes(30));
      assertThat(store.get(bytes("session"))).as("the older value does not return").isNull();
    }
  }

  @Test
  void deletesARangeInOneWrite() {
    try (LsmStore store = LsmStore.open(directory)) {
      for (char c = 'a'; c <= 'e'; c++) {
        store.put(bytes("" + c), bytes("x"));
      }
      store.deleteRange(bytes("b"), bytes("d"));

      assertThat(keys(store)).containsExactly("a", "d", "e");
    }
  }

  @Test
  void backupRestoresAnEarlierState(@TempDir Path backup) {
    try (LsmStore store = LsmStore.open(directory)) {
      store.put(bytes("k"), bytes("then"));
      store.backup(backup);
      store.put(bytes("k"), bytes("now"));
    }

    LsmStore.restore(backup, directory); // The store must be closed.

    try (LsmStore store = LsmStore.open(directory)) {
      assertThat(text(store.get(bytes("k")))).isEqualTo("then");
    }
  }

  private static List<String> keys(LsmView view) {
    List<String> keys = new ArrayList<>();
    try (LsmIterator iterator = view.iterator()) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        keys.add(text(iterator.key()));
      }
    }
    return keys;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String text(byte[] bytes) {
    return bytes == null ? "nothing" : new String(bytes, UTF_8);
  }

  private static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  private static long number(byte[] bytes) {
    return bytes == null ? 0 : ByteBuffer.wrap(bytes).getLong();
  }
}
