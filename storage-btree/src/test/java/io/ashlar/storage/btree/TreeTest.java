package io.ashlar.storage.btree;

import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.doubles;
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.recordKeys;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.testkit.files.CrashFileSystem;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TreeTest {
  private record Key(String owner, int number) {}

  private static final Key KEY = new Key("ann", 1);

  private final BTreeStore store = BTreeStore.open(CrashFileSystem.create().getPath("/store"));
  private final Tree<Key, String> tree = store.tree("notes", recordKeys(Key.class), strings());
  private final List<Runnable> directCalls =
      List.of(
          () -> tree.get(KEY),
          () -> tree.getOrDefault(KEY, ""),
          () -> tree.containsKey(KEY),
          tree::isEmpty,
          tree::size,
          () -> tree.countRange(null, null),
          () -> tree.countPrefix("ann"),
          () -> tree.entries().stream().findFirst(),
          () -> tree.entriesWithPrefix("ann").descending().forEach(entry -> {}),
          () -> tree.forEach((key, value) -> {}),
          () -> tree.put(KEY, ""),
          () -> tree.putIfAbsent(KEY, ""),
          () -> tree.compareAndSet(KEY, "", ""),
          () -> tree.update(KEY, old -> ""),
          () -> tree.delete(KEY),
          tree::clear,
          () -> tree.deleteRange(null, null),
          () -> tree.deletePrefix("ann"));

  @AfterEach
  void close() {
    assertThat(store.stats().openReaders()).isZero();
    store.close();
  }

  @Test
  void directCallInsideATransactionThrowsAndNamesTheRemedy() {
    for (Runnable call : directCalls) {
      assertThatIllegalStateException()
          .isThrownBy(() -> store.useTransaction(tx -> call.run()))
          .withMessageContainingAll("notes", "in(tx)");
    }
    assertThat(tree.isEmpty()).isTrue();
  }

  @Test
  void streamFromOutsideATransactionCannotRunInside() {
    tree.put(KEY, "a");
    Stream<Map.Entry<Key, String>> scan = tree.entries().stream();

    assertThatIllegalStateException()
        .isThrownBy(() -> store.inTransaction(tx -> scan.toList()))
        .withMessageContaining("in(tx)");
  }

  @Test
  void firstUseNoticesAChangedKeyCodec() {
    store.tree("notes", longs(), strings()).put(1L, "written with other keys");

    for (Runnable call : directCalls) {
      assertThatIllegalArgumentException()
          .isThrownBy(call::run)
          .withMessageContaining("does not match its codec");
    }
  }

  @Test
  void transactionsThatCreateATreeConflictOnlyInTheirCodecs() {
    try (Transaction first = store.begin(Isolation.REPEATABLE_READ);
        Transaction same = store.begin(Isolation.REPEATABLE_READ);
        Transaction other = store.begin(Isolation.SERIALIZABLE)) {
      store.tree("stock", strings(), longs()).in(first).put("tea", 1L);
      store.tree("stock", strings(), longs()).in(same).put("rice", 2L);
      store.tree("stock", strings(), doubles()).in(other).put("salt", 0.5);

      first.commit();
      same.commit();

      assertThatIllegalArgumentException()
          .isThrownBy(other::commit)
          .withMessageContaining("the values of 'stock' were written as longs, not as doubles");
    }
    assertThat(store.verify().entries()).isEqualTo(2);
  }

  @Test
  void transactionCanReplaceAllEntriesAndTheirCodecsWhileASnapshotKeepsTheOldOnes() {
    Tree<String, Long> old = store.tree("stock", strings(), longs());
    Tree<String, Double> converted = store.tree("stock", strings(), doubles());
    old.put("tea", 100L);
    try (Snapshot before = store.snapshot()) {

      store.useTransaction(tx -> {
        TreeWriter<String, Long> oldWriter = old.in(tx);
        oldWriter.delete("tea");
        converted.in(tx).put("tea", 100.0);
        assertThatIllegalArgumentException().isThrownBy(() -> old.in(tx));
        assertThatIllegalArgumentException().isThrownBy(() -> oldWriter.put("rice", 1L));
      });

      assertThat(converted.get("tea")).isEqualTo(100.0);
      assertThatIllegalArgumentException().isThrownBy(() -> old.get("tea"));
      assertThat(old.at(before).get("tea")).isEqualTo(100L);
      assertThatIllegalArgumentException().isThrownBy(() -> converted.at(before));
    }
  }

  @Test
  void treeWithoutANoteKeepsAcceptingAnyCodecs() {
    store.tree("meta", bytes(), bytes()).put(strings().encode("version"), longs().encode(1L));
    Tree<String, Long> numbers = store.tree("meta", strings(), longs());
    Tree<String, String> texts = store.tree("meta", strings(), strings());

    numbers.put("version", 2L);
    for (long version = 3; version <= 4; version++) {
      long next = version;
      store.useTransaction(tx -> {
        numbers.in(tx).put("version", next);
        texts.in(tx).put("owner", "ann");
      });
    }

    assertThat(numbers.get("version")).isEqualTo(4);
    assertThat(texts.get("owner")).isEqualTo("ann");
  }

  @Test
  void handleEndsWithItsStore() {
    store.close();

    for (Runnable call : directCalls) {
      assertThatIllegalStateException().isThrownBy(call::run).withMessageContaining("is closed");
    }
  }

  @Test
  void viewOfAnotherStoreIsRejected() {
    try (BTreeStore other = Stores.inMemory()) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> other.useTransaction(tree::in))
          .withMessageContaining("another store");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> other.read(tree::at))
          .withMessageContaining("another store");
    }
  }

  @Test
  void prefixIsScannedCountedAndDeleted() {
    String fillsAPage = "x".repeat(300_000);
    List.of(KEY, new Key("ann", 2), new Key("anna", 1)).forEach(key -> tree.put(key, fillsAPage));

    assertThat(tree.entriesWithPrefix("ann").descending().stream())
        .extracting(Map.Entry::getKey)
        .containsExactly(new Key("ann", 2), KEY);
    assertThat(tree.countPrefix("ann")).isEqualTo(2);
    tree.deletePrefix("ann");
    assertThat(tree.entries().stream())
        .extracting(Map.Entry::getKey)
        .containsExactly(new Key("anna", 1));
  }
}
