package io.ashlar.benchmarks.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All stores must do the same work, or their times cannot be compared. */
class MeasuredStoreTest {
  private final byte[][] keys =
      IntStream.range(0, 300).mapToObj(FilledStore::key).toArray(byte[][]::new);
  private final byte[][] values =
      Stream.generate(FilledStore::newValue).limit(300).toArray(byte[][]::new);

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {"btree", "locked", "lsm", "je", "lmdb", "rocksdb", "sqlite", "sqlite-rowid"})
  void readsTheLatestValuesInTheOrderOfTheirKeys(String library) throws Exception {
    try (MeasuredStore store = MeasuredStore.open(library, folder, true, 16 << 20)) {
      store.commit(keys, values);
      store.settle();
      byte[] updated = FilledStore.newValue();
      store.commit(new byte[][] {keys[259]}, new byte[][] {updated});

      try (MeasuredStore.Reader reader = store.reader()) {
        assertThat(reader.get(keys[7])).isEqualTo(values[7]);
        assertThat(reader.get(keys[259])).isEqualTo(updated);
        assertThat(reader.scan(keys[250], 10)).isEqualTo(updated);
        assertThat(reader.scan(keys[0], 200)).isEqualTo(values[199]);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"lsm", "rocksdb"})
  void ycsbReadsReturnNewArraysAndAScanEndsAtTheLastKey(String library) throws Exception {
    try (YcsbStore store = (YcsbStore) MeasuredStore.open(library, folder, false, 16 << 20)) {
      store.commit(keys, values);
      store.settle();
      store.put(keys[299], values[0]);
      List<byte[]> scanned = new ArrayList<>();

      store.scan(keys[5], 2, (key, value) -> scanned.addAll(List.of(key, value)));
      store.scan(keys[299], 9, (key, value) -> scanned.addAll(List.of(key, value)));

      assertThat(scanned)
          .containsExactly(keys[5], values[5], keys[6], values[6], keys[299], values[0]);
      assertThat(store.get(keys[7])).isEqualTo(values[7]).isNotSameAs(store.get(keys[7]));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"btree", "je", "lmdb", "sqlite"})
  void transferChangesBothBalancesAndTakeDeletesItsEntry(String library) throws Exception {
    try (var store = (TransactionalStore) MeasuredStore.open(library, folder, false, 16 << 20)) {
      store.commit(keys, values);
      store.commit(new byte[][] {keys[0], keys[1]}, new byte[2][Long.BYTES]);

      store.transfer(keys[0], keys[1], 30);
      store.transfer(keys[1], keys[0], 5);

      assertThat(ByteBuffer.wrap(store.take(keys[0])).getLong()).isEqualTo(-25);
      assertThat(ByteBuffer.wrap(store.take(keys[1])).getLong()).isEqualTo(25);
      try (MeasuredStore.Reader reader = store.reader()) {
        assertThat(reader.scan(keys[0], 1)).isEqualTo(values[2]);
      }
    }
  }

  @Test
  void plainFileAppendsEveryEntry() throws Exception {
    try (MeasuredStore file = MeasuredStore.open("fsync", folder, true, 0)) {
      file.commit(keys, values);
      file.commit(keys, values);
    }

    assertThat(folder.resolve("data")).hasSize(600 * (16 + 100));
  }
}
