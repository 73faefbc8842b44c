package io.ashlar.benchmarks.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.benchmarks.codec.Customer;
import io.ashlar.benchmarks.storage.adapter.MapLikeStore;
import io.ashlar.benchmarks.storage.adapter.MeasuredStore;
import io.ashlar.benchmarks.storage.adapter.RecordStore;
import io.ashlar.benchmarks.storage.adapter.TransactionalStore;
import io.ashlar.benchmarks.storage.adapter.TreeStore;
import io.ashlar.benchmarks.storage.adapter.VersionedStore;
import io.ashlar.benchmarks.storage.adapter.YcsbStore;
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
      strings = {
        "btree",
        "locked",
        "lsm",
        "lsm-typed",
        "je",
        "lmdb",
        "rocksdb",
        "sqlite",
        "sqlite-rowid",
        "sqlite-normal",
        "two-trees",
        "xodus",
        "mvstore",
        "mvstore-tx"
      })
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
  @ValueSource(strings = {"btree", "je", "lmdb", "sqlite", "xodus", "mvstore-tx"})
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

  @ParameterizedTest
  @ValueSource(strings = {"btree", "xodus", "mvstore"})
  void loopSeesASinglePut(String library) throws Exception {
    try (var store = (MapLikeStore) MeasuredStore.open(library, folder, false, 16 << 20)) {
      store.commit(keys, values);

      store.put(keys[19], values[0]);

      assertThat(store.iterate(keys[10], 10)).isEqualTo(values[0]);
      assertThat(store.iterate(keys[11], 10)).isEqualTo(values[20]);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"btree-records", "mvstore"})
  void recordsSurviveAReopening(String library) {
    try (RecordStore store = RecordStore.open(library, folder, 16 << 20)) {
      store.put(Customer.of(7));
    }

    try (RecordStore store = RecordStore.open(library, folder, 16 << 20)) {
      assertThat(store.get(7)).isEqualTo(Customer.of(7));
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

  @ParameterizedTest
  @ValueSource(strings = {"btree", "lmdb"})
  void transactionSeesItsOwnWritesAndKeepsThemOnlyIfItCommits(String library) throws Exception {
    try (TreeStore store = (TreeStore) MeasuredStore.open(library, folder, false, 16 << 20)) {
      store.put(keys[1], values[1]);
      try (TreeStore.Writer writer = store.begin()) {
        writer.put(keys[2], values[2]);
        assertThat(writer.get(keys[2])).isEqualTo(values[2]);
        assertThat(writer.size()).isEqualTo(writer.scan()).isEqualTo(2);
        writer.commit();
      }
      try (TreeStore.Writer writer = store.begin()) {
        writer.put(keys[3], values[3]);
      }

      assertThat(store.contains(keys[2])).isTrue();
      assertThat(store.contains(keys[3])).isFalse();
      assertThat(store.get(keys[1])).isEqualTo(values[1]);
      assertThat(store.iterate(keys[0], 2)).isEqualTo(values[2]);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"lsm", "rocksdb-tx"})
  void countersAddUpAndScansKeepTheirBoundAndSnapshot(String library) throws Exception {
    try (VersionedStore store =
        (VersionedStore) MeasuredStore.open(library, folder, false, 16 << 20)) {
      store.merge(keys[0], VersionedStore.counter(1));
      store.takeSnapshot();
      store.merge(keys[0], VersionedStore.counter(2));
      store.update(keys[0], VersionedStore.counter(4));
      store.put(keys[1], values[1]);
      store.put(keys[2], values[2]);

      assertThat(VersionedStore.valueOf(store.get(keys[0]))).isEqualTo(7);
      assertThat(store.scanBackward(keys[2])).isEqualTo(2);
      assertThat(store.scanSnapshot(keys[2])).isEqualTo(1);
    }
  }
}
