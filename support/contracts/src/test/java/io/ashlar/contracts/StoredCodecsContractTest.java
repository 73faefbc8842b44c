package io.ashlar.contracts;

import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.doubles;
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.recordKeys;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.ReadView;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.log.Scan;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.TypedStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;

/** Both stores reject exactly those codecs that contradict the ones that wrote a name's entries. */
@Tag("generated")
class StoredCodecsContractTest {
  record Payment(int from, int to) {}

  record Swapped(int to, int from) {}

  record Renamed(int payer, int payee) {}

  record RenamedAndSwapped(int payee, int payer) {}

  /** Codecs whose bytes are all alike, so that only a note can tell them apart. */
  private record Codecs<K, V>(
      List<String> components, String valueType, StorageCodec<K> keys, StorageCodec<V> values) {
    K key(int number) {
      return keys.decode(recordKeys(Payment.class).encode(new Payment(number, 0)));
    }

    V value() {
      return values.decode(longs().encode(100L));
    }
  }

  private static final String RAW = "raw";
  private static final List<String> NAMES = List.of("a", "b", "c", "d", "aa", "\u00e4");
  private static final int KEYS = 3;
  private static final List<Codecs<?, ?>> CODECS =
      List.of(
          new Codecs<>(List.of("from", "to"), "long", recordKeys(Payment.class), longs()),
          new Codecs<>(List.of("from", "to"), "double", recordKeys(Payment.class), doubles()),
          new Codecs<>(List.of("to", "from"), "long", recordKeys(Swapped.class), longs()),
          new Codecs<>(List.of("payer", "payee"), "long", recordKeys(Renamed.class), longs()),
          new Codecs<>(
              List.of("payee", "payer"), RAW, recordKeys(RenamedAndSwapped.class), bytes()),
          new Codecs<>(List.of(), RAW, bytes(), bytes()));

  /** The entries of a name, and what the store must remember about them. */
  private static final class Model {
    final Set<Integer> keys = new HashSet<>();
    final Map<String, Integer> positions = new HashMap<>();
    String valueType = RAW;

    boolean rejects(Codecs<?, ?> codecs) {
      List<String> names = codecs.components;
      boolean movesAComponent =
          names.stream()
              .anyMatch(n -> positions.getOrDefault(n, names.indexOf(n)) != names.indexOf(n));
      boolean changesValues =
          !valueType.equals(RAW)
              && !codecs.valueType.equals(RAW)
              && !valueType.equals(codecs.valueType);
      return !keys.isEmpty() && (movesAComponent || changesValues);
    }

    void put(Codecs<?, ?> codecs, int key) {
      if (keys.isEmpty()) {
        positions.clear();
        valueType = codecs.valueType;
      }
      if (keys.isEmpty() || !positions.isEmpty()) {
        codecs.components.forEach(name -> positions.put(name, codecs.components.indexOf(name)));
      }
      keys.add(key);
    }
  }

  private record Handle(
      String name,
      Codecs<?, ?> codecs,
      List<IntConsumer> puts,
      List<IntFunction<Boolean>> reads,
      Runnable clear) {}

  private interface Store extends AutoCloseable {
    <K, V> Handle handle(String name, Codecs<K, V> codecs);

    void backup(Path target);

    void assertOnlyShows(Map<String, Model> models);

    @Override
    void close();
  }

  @Seeds(value = 100, longTier = 10, quick = 2)
  void treesRememberTheirCodecs(SeededRandom random) {
    run(random, directory -> new OfTrees(BTreeStore.open(directory)));
  }

  @Seeds(value = 100, longTier = 10, quick = 2)
  void viewsRememberTheirCodecs(SeededRandom random) {
    run(random, directory -> new OfViews(LsmStore.open(directory)));
  }

  private static void run(SeededRandom random, Function<Path, Store> open) {
    CrashFileSystem disk = CrashFileSystem.create();
    Map<String, Model> models = new HashMap<>();
    NAMES.forEach(name -> models.put(name, new Model()));
    int rejections = 0;
    for (int run = 0; run < 4; run++) { // Each run continues with a backup of the previous one.
      try (Store store = open.apply(disk.getPath("/store" + run))) {
        List<Handle> handles = new ArrayList<>();
        for (int step = 0; step < 200; step++) {
          rejections += step(random, store, handles, models) ? 0 : 1;
        }
        store.assertOnlyShows(models);
        store.backup(disk.getPath("/store" + (run + 1)));
      }
    }
    assertThat(rejections).isPositive();
  }

  /** Uses a new handle or an earlier one. Returns false if the store has rejected its codecs. */
  private static boolean step(
      SeededRandom random, Store store, List<Handle> handles, Map<String, Model> models) {
    if (handles.isEmpty() || random.nextInt(3) == 0) {
      String name = any(random, NAMES);
      Codecs<?, ?> codecs = any(random, CODECS);
      Throwable rejection = catchThrowable(() -> handles.add(store.handle(name, codecs)));
      if (rejection != null) {
        assertThat(rejection).isInstanceOf(IllegalArgumentException.class);
        assertThat(models.get(name).rejects(codecs)).as(rejection.getMessage()).isTrue();
        return false;
      }
    }
    Handle handle = any(random, handles);
    Model model = models.get(handle.name);
    int key = random.nextInt(KEYS);
    if (model.rejects(handle.codecs)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> any(random, handle.reads).apply(key))
          .withMessageContainingAll("'" + handle.name + "'", "under a new name");
      assertThatIllegalArgumentException().isThrownBy(() -> any(random, handle.puts).accept(key));
      return false;
    }
    assertThat(any(random, handle.reads).apply(key)).isEqualTo(model.keys.contains(key));
    if (random.nextInt(4) == 0) {
      handle.clear.run();
      model.keys.clear();
    } else if (!model.keys.contains(key)) {
      any(random, handle.puts).accept(key);
      model.put(handle.codecs, key);
    }
    return true;
  }

  private static <T> T any(SeededRandom random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static <K> boolean hasKey(Scan<K, ?> scan, Codecs<K, ?> codecs, int key) {
    return scan.stream().anyMatch(entry -> Objects.deepEquals(entry.getKey(), codecs.key(key)));
  }

  private static long entriesOf(Map<String, Model> models) {
    return models.values().stream().mapToLong(model -> model.keys.size()).sum();
  }

  private record OfTrees(BTreeStore store) implements Store {
    @Override
    public <K, V> Handle handle(String name, Codecs<K, V> codecs) {
      Tree<K, V> tree = store.tree(name, codecs.keys, codecs.values);
      return new Handle(
          name,
          codecs,
          List.of(
              key -> tree.put(codecs.key(key), codecs.value()),
              key -> tree.putIfAbsent(codecs.key(key), codecs.value()),
              key -> tree.update(codecs.key(key), old -> codecs.value())),
          List.of(
              key -> tree.get(codecs.key(key)) != null,
              key -> hasKey(tree.entries(), codecs, key),
              key -> store.inTransaction(tx -> tree.in(tx).containsKey(codecs.key(key)))),
          tree::clear);
    }

    @Override
    public void backup(Path target) {
      store.backup(target);
    }

    @Override
    public void assertOnlyShows(Map<String, Model> models) {
      assertThat(store.verify().entries()).isEqualTo(entriesOf(models));
      assertThat(store.read(ReadView::treeNames))
          .isEqualTo(
              NAMES.stream().filter(name -> !models.get(name).keys.isEmpty()).sorted().toList());
    }

    @Override
    public void close() {
      store.close();
    }
  }

  private record OfViews(LsmStore store) implements Store {
    @Override
    public <K, V> Handle handle(String name, Codecs<K, V> codecs) {
      TypedStore<K, V> view = store.typed(name, codecs.keys, codecs.values);
      return new Handle(
          name,
          codecs,
          List.of(
              key -> view.put(codecs.key(key), codecs.value()),
              key -> view.putIfAbsent(codecs.key(key), codecs.value()),
              key -> view.update(codecs.key(key), old -> codecs.value()),
              key -> store.put(view.rawKey(codecs.key(key)), codecs.values.encode(codecs.value())),
              key -> {
                WriteBatch batch = new WriteBatch().put(view, codecs.key(key), codecs.value());
                store.write(batch);
                assertThat(batch.count()).isOne();
              }),
          List.of(
              key -> view.get(codecs.key(key)) != null,
              key -> hasKey(view.entries(), codecs, key),
              key -> {
                try (var snapshot = store.snapshot()) {
                  return view.at(snapshot).containsKey(codecs.key(key));
                }
              }),
          view::clear);
    }

    @Override
    public void backup(Path target) {
      store.backup(target);
    }

    @Override
    public void assertOnlyShows(Map<String, Model> models) {
      long entries = 0;
      try (LsmIterator iterator = store.iterator()) {
        for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
          entries++;
        }
        for (iterator.seekToLast(); iterator.isValid(); iterator.prev()) {
          entries++;
        }
      }
      assertThat(entries).isEqualTo(2 * entriesOf(models));
      store.compact();
      assertThat(store.stats().levels().stream().mapToLong(level -> level.entries()).sum())
          .isEqualTo(entriesOf(models));
      assertThat(store.estimate(new byte[0], null).entries()).isEqualTo(entriesOf(models));
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
