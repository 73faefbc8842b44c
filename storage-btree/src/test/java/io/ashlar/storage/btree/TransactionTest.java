package io.ashlar.storage.btree;

import static io.ashlar.storage.btree.Stores.tree;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a transaction does with failing functions, misuse and its limits. */
@Timeout(120)
class TransactionTest {
  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path directory = Stores.directory(disk);

  @Test
  void anythingThatTheFunctionThrowsRollsBackAndIsNotRetried() {
    try (BTreeStore store = Stores.open(disk)) {
      for (Throwable thrown :
          List.of(new IOException(), new StackOverflowError(), new ConflictException("own"))) {
        assertThatThrownBy(() ->
                store.useTransaction(tx -> {
                  tree(tx).put(1, "x");
                  TransactionTest.<RuntimeException>sneak(thrown);
                }))
            .isSameAs(thrown);
      }

      assertThat(store.<String, RuntimeException>inTransaction(tx -> null)).isNull();
      assertThat(Stores.content(store)).isEmpty();
      assertThat(store.stats().openReaders() + store.stats().exclusiveRuns()).isZero();
    }
  }

  @SuppressWarnings("unchecked")
  private static <X extends Throwable> void sneak(Throwable thrown) throws X {
    throw (X) thrown;
  }

  @Test
  void estimateIgnoresOwnWritesAndCausesNoConflict() {
    try (BTreeStore store = Stores.open(disk)) {
      Stores.put(store, 0, 10, "x");
      List<Long> estimates = new ArrayList<>();

      store.useTransaction(tx -> {
        tree(tx).put(20, "own");
        estimates.add(tree(tx).estimate(3, null));
        Stores.inThread(() -> Stores.put(store, 10, 12, "other")).join();
      });

      assertThat(estimates).containsExactly(7L);
    }
  }

  @Test
  void commitTimeoutNamesTheExclusiveTransactionThatBlocksIt() {
    try (BTreeStore store =
        BTreeStore.open(directory, Stores.tiny().maxWait(Duration.ofMillis(50)).build())) {
      assertThatThrownBy(() ->
              store.useTransaction(tx -> {
                String next = tree(tx).getOrDefault(1, "") + "x";
                tree(tx).put(2, next);
                Stores.inThread(() -> Stores.put(store, 1, 2, next)).join();
              }))
          .hasMessageContaining(Thread.currentThread().getName(), "maxWait");
    }
  }

  @Test
  void misuseIsRejectedWithAMessageThatSuggestsAFix() {
    BTreeStore store = Stores.open(disk);
    assertThatThrownBy(() -> store.useTransaction(tx -> store.useTransaction(inner -> {})))
        .hasMessageContaining("nested");
    assertThatThrownBy(() -> store.useTransaction(Transaction::commit))
        .hasMessageContaining("commits when the function returns");
    assertThatThrownBy(() -> store.inTransaction(Stores::tree).get(1))
        .hasMessageContaining("has ended");
    assertThatThrownBy(() -> store.read(Stores::reader).size())
        .hasMessageContaining("snapshot is closed");
    assertThatThrownBy(() -> store.read(view -> Stores.raw(store, "").at(view)))
        .hasMessageContaining("1 to 254");
    assertThatThrownBy(() -> store.read(view -> Stores.raw(store, "x".repeat(255)).at(view)))
        .hasMessageContaining("1 to 254");
    assertThatThrownBy(() -> Stores.open(disk)).hasMessageContaining("is open in this process");
    assertThatThrownBy(() -> store.backup(directory)).isInstanceOf(StorageException.class);
    store.close();
    store.close();
    assertThatThrownBy(store::snapshot).hasMessageContaining("is closed");
    assertThatThrownBy(store::compact).hasMessageContaining("is closed");
    assertThat(store).hasToString("BTreeStore[btree, /store]");
  }

  @Test
  void oversizedKeysAndTransactionsAreRejectedWithTheirLimitAndCannotCommit() {
    try (BTreeStore store =
        BTreeStore.open(directory, Stores.tiny().maxTransactionBytes(2_000).build())) {
      Stores.raw(store, "r").put(new byte[62], new byte[0]);
      assertThatThrownBy(() -> Stores.raw(store, "t").put(new byte[63], new byte[0]))
          .hasMessageContaining("key length 63 exceeds the maximum of 62");

      Transaction tx = store.begin(Isolation.SERIALIZABLE);
      assertThatThrownBy(() -> tree(tx).put(1, "x".repeat(2_000)))
          .hasMessageContaining("maxTransactionBytes=2000");
      assertThatThrownBy(tx::commit).hasMessageContaining("rolled back");
    }
  }

  @Test
  void readsBeyondTheLimitAreStillValidated() {
    try (BTreeStore store =
        BTreeStore.open(directory, Stores.tiny().maxTransactionBytes(2_000).build())) {
      Transaction tx = store.begin(Isolation.SERIALIZABLE);
      for (int key = 0; key < 100; key++) {
        tree(tx).put(-1, tree(tx).getForUpdate(key) + " " + tree(tx).countRange(key, key + 1));
      }
      Stores.put(store, 50, 51, "x");

      assertThatThrownBy(tx::commit).isInstanceOf(ConflictException.class);
    }
  }

  @Test
  void arraysOfTheCallerAreNeverShared() {
    try (BTreeStore store = Stores.open(disk)) {
      store.useTransaction(tx -> {
        byte[] bytes = {1};
        Stores.raw(store, "t").in(tx).put(bytes, bytes);
        bytes[0] = 2;
        Stores.raw(store, "t").in(tx).get(new byte[] {1})[0] = 3;
        Stores.raw(store, "t").in(tx).entries().iterator().next().getValue()[0] = 4;
      });

      assertThat(Stores.raw(store, "t").get(new byte[] {1})).containsExactly(1);
    }
  }

  /** Guards against this pitfall: an interrupt closes the file. */
  @Test
  void interruptedThreadCanUseTheStoreAndKeepsItsFlag(@TempDir Path real) {
    Thread.currentThread().interrupt();
    try (BTreeStore store = BTreeStore.open(real, Stores.tiny().build())) {
      Stores.put(store, 0, 1_000, "value");
      store.compact();
      assertThat(Stores.content(store)).hasSize(1_000);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void codecThatReturnsNullIsNamed() {
    StorageCodec<String> broken = StorageCodec.of(text -> null, bytes -> null);
    try (BTreeStore store = Stores.open(disk)) {
      Stores.put(store, 0, 1, "value");

      assertThatThrownBy(() -> store.tree("t", StorageCodec.ints(), broken).get(0))
          .hasMessageContaining("codec of tree t");
      assertThatThrownBy(() -> store.tree("u", broken, broken).delete(""))
          .hasMessageContaining("codec of tree u");
    }
  }

  @Test
  void overwrittenValuesDoNotCountTowardTheSizeLimit() {
    BTreeOptions options = Stores.tiny().maxTransactionBytes(4_096).build();
    try (BTreeStore small = BTreeStore.open(Stores.directory(CrashFileSystem.create()), options)) {
      small.useTransaction(tx -> {
        for (int i = 0; i < 1_000; i++) {
          Stores.tree(tx).put(i % 10, "value " + i);
        }
      });

      assertThat(Stores.content(small)).hasSize(10).containsEntry(9, "value 999");
    }
  }

  /**
   * The cursors run ahead in their leaves, and must still report each key that they have passed.
   */
  @Test
  void interleavedScansConflictWithExactlyTheKeysThatTheyHavePassed() {
    for (int changed = 0; changed < 60; changed++) {
      try (BTreeStore fresh = Stores.inMemory()) {
        Stores.put(fresh, 0, 60, "");
        Transaction tx = fresh.begin(Isolation.SERIALIZABLE);
        Stores.tree(tx).put(100, "");
        Cursor<Integer, String> up = Stores.tree(tx).cursor(0, 60);
        Cursor<Integer, String> down = Stores.tree(tx).cursor(0, 60);
        up.seekToFirst();
        down.seekToLast();
        for (int turn = 0; turn < 7; turn++) {
          IntStream.range(0, 3).forEach(step -> up.next());
          IntStream.range(0, 3).forEach(step -> down.prev());
        }

        Stores.put(fresh, changed, changed + 1, "changed");

        boolean wasPassed = changed <= up.key() || changed >= down.key();
        assertThat(catchThrowable(tx::commit) instanceof ConflictException)
            .as("key %s", changed)
            .isEqualTo(wasPassed);
      }
    }
  }
}
