package io.ashlar.storage.lsm;

import static io.ashlar.testkit.files.CrashPolicy.PROCESS_KILL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.lsm.entry.BatchFormat;
import io.ashlar.storage.lsm.entry.BatchReader;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WriteBatchTest {
  private static final byte[] KEY = {1, 2, 3};
  private static final byte[] VALUE = {4, 5};

  @Test
  void isEncodedAsALogRecord() {
    WriteBatch batch = new WriteBatch().put(KEY, VALUE).delete(new byte[] {9});
    BatchFormat.putHeader(batch.bytes(), 0x0102, batch.count());

    assertThat(Arrays.copyOf(batch.bytes(), batch.sizeBytes()))
        .containsExactly(
            0, 0, 0, 0, 0, 0, 1, 2, // sequence number
            0, 0, 0, 2, // changes
            1, 3, 1, 2, 3, 2, 4, 5, // PUT key value
            0, 1, 9); // DELETE key
  }

  @Test
  void killAtAnyFileOperationKeepsABatchCompletelyOrNotAtAll() {
    byte[] ann = {'a'};
    byte[] bob = {'b'};
    CrashFileSystem disk = CrashFileSystem.create();
    List<CrashFileSystem> kills = new CopyOnWriteArrayList<>();
    try (LsmStore store = LsmStore.open(disk.getPath("/bank"))) {
      store.put(ann, new byte[] {70});
      store.put(bob, new byte[] {0});
      disk.onOperation(operation -> kills.add(disk.crash(PROCESS_KILL, new Random(1))));

      WriteBatch transfer = new WriteBatch().put(ann, new byte[] {50}).put(bob, new byte[] {20});
      store.write(transfer, WriteOptions.sync());
    }

    assertThat(kills)
        .map(afterKill -> {
          try (LsmStore store = LsmStore.open(afterKill.getPath("/bank"))) {
            return store.get(ann)[0] + " and " + store.get(bob)[0];
          }
        })
        .isNotEmpty()
        .isSubsetOf("70 and 0", "50 and 20");
  }

  @Test
  void readsBackWhatWasAdded() {
    byte[] longer = new byte[1000];
    WriteBatch batch =
        new WriteBatch()
            .put(KEY, longer)
            .put(KEY, VALUE, Instant.ofEpochMilli(77))
            .merge(new byte[0], VALUE)
            .deleteRange(KEY, VALUE);
    BatchFormat.putHeader(batch.bytes(), 5, batch.count());
    BatchReader reader = batch.reader();

    assertThat(reader.next()).isTrue();
    assertThat(reader.sequence()).isEqualTo(5);
    assertThat(reader.kind()).isEqualTo(Trailer.PUT);
    assertThat(reader.valueLength()).isEqualTo(1000);
    assertThat(reader.next()).isTrue();
    assertThat(reader.kind()).isEqualTo(Trailer.PUT_UNTIL);
    assertThat(BatchFormat.longAt(reader.bytes(), reader.valueOffset())).isEqualTo(77);
    assertThat(reader.valueLength()).isEqualTo(10);
    assertThat(reader.next()).isTrue();
    assertThat(reader.kind()).isEqualTo(Trailer.MERGE);
    assertThat(reader.keyLength()).isZero();
    assertThat(reader.next()).isTrue();
    assertThat(reader.sequence()).isEqualTo(8);
    assertThat(reader.kind()).isEqualTo(Trailer.DELETE_RANGE);
    assertThat(reader.next()).isFalse();
  }

  @Test
  void canBeReusedAfterClear() {
    WriteBatch batch = new WriteBatch().merge(KEY, VALUE);
    batch.clear();

    assertThat(batch.count()).isZero();
    assertThat(batch.merges()).isFalse();
    assertThat(batch).hasToString("WriteBatch[count=0, sizeBytes=12]");
  }

  @Test
  void rejectsKeysThatAreTooLong() {
    byte[] key = new byte[WriteBatch.MAX_KEY_BYTES + 1];

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new WriteBatch().deleteRange(KEY, key))
        .withMessageContaining("65536 bytes");
  }

  /**
   * The reader is also used on what a log holds; a wrong length must not make it read elsewhere.
   */
  @Tag("generated")
  @Seeds(200)
  void neverReadsBeyondACorruptedBatch(SeededRandom random) {
    WriteBatch batch = new WriteBatch();
    for (int i = random.nextInt(5); i >= 0; i--) {
      batch.put(new byte[random.nextInt(20)], new byte[random.nextInt(200)]);
      batch.put(KEY, VALUE, Instant.EPOCH);
    }
    BatchFormat.putHeader(batch.bytes(), 1, batch.count());
    byte[] corrupted = Arrays.copyOf(batch.bytes(), batch.sizeBytes() - random.nextInt(2));
    corrupted[random.nextInt(corrupted.length)] ^= (byte) (1 + random.nextInt(255));
    BatchReader reader = new BatchReader();

    try {
      reader.reset(corrupted, 0, corrupted.length);
      while (reader.next()) {
        assertThat(reader.keyOffset() + reader.keyLength()).isLessThanOrEqualTo(corrupted.length);
        assertThat(reader.valueOffset() + reader.valueLength())
            .isLessThanOrEqualTo(corrupted.length);
      }
    } catch (CorruptionException e) {
      assertThat(e).hasMessageContaining("batch");
    }
  }

  @Test
  void rejectsABatchWithoutHeader() {
    assertThatThrownBy(() -> new BatchReader().reset(new byte[11], 0, 11))
        .isInstanceOf(CorruptionException.class);
  }

  @Test
  void acceptsExtremeExpiryTimes() {
    WriteBatch batch = new WriteBatch();

    batch.put(KEY, VALUE, Instant.MAX).put(KEY, VALUE, Instant.MIN);

    BatchFormat.putHeader(batch.bytes(), 1, batch.count());
    BatchReader reader = batch.reader();
    assertThat(reader.next()).isTrue();
    assertThat(BatchFormat.longAt(reader.bytes(), reader.valueOffset())).isEqualTo(Long.MAX_VALUE);
    assertThat(reader.next()).isTrue();
    assertThat(BatchFormat.longAt(reader.bytes(), reader.valueOffset())).isEqualTo(Long.MIN_VALUE);
  }
}
