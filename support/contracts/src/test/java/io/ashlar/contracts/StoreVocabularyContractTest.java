package io.ashlar.contracts;

import static io.ashlar.storage.log.StorageCodec.ints;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.KvNode;
import io.ashlar.network.Cluster;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.log.Entries;
import io.ashlar.storage.log.Scan;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.testkit.process.FreePorts;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One program runs on all three stores, whose methods have the same names, types and meanings. */
@Timeout(120)
class StoreVocabularyContractTest {
  /** More than one page of each store's scans. */
  private static final int MANY = 300;

  /** The methods that {@code docs/stores.md} promises. The stores share no interface. */
  interface Vocabulary<K, V> {
    V get(K key);

    V getOrDefault(K key, V absent);

    boolean containsKey(K key);

    void put(K key, V value);

    boolean putIfAbsent(K key, V value);

    V update(K key, Function<? super V, ? extends V> function);

    boolean compareAndSet(K key, V expected, V value);

    void delete(K key);

    void clear();

    /** Returns a {@link Scan} or {@link Entries}. */
    Object entries();

    void forEach(BiConsumer<? super K, ? super V> action);
  }

  @TempDir Path directory;

  @Test
  void programRunsOnATreeOfTheBTreeStore() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      run(store.tree("a", ints(), strings()), store.tree("b", ints(), strings()));
    }
  }

  @Test
  void programRunsInATransactionOfTheBTreeStore() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      store.useTransaction(tx ->
          run(
              store.tree("a", ints(), strings()).in(tx),
              store.tree("b", ints(), strings()).in(tx)));
    }
  }

  @Test
  void programRunsOnATypedViewOfTheLsmStore() {
    try (LsmStore store = LsmStore.open(directory)) {
      run(store.typed("a", ints(), strings()), store.typed("b", ints(), strings()));
    }
  }

  @Test
  void programRunsOnAConditionalBucketOfTheKeyValueStore() {
    Cluster cluster = Cluster.of("a", "a=localhost:" + FreePorts.next());
    try (KvNode node = KvNode.builder(cluster).build()) {
      run(
          node.conditionalBucket("a", Integer.class, String.class),
          node.conditionalBucket("b", Integer.class, String.class));
    }
  }

  private static void run(Object map, Object otherMap) {
    Vocabulary<Integer, String> other = vocabularyOf(otherMap);
    other.put(1, "other");

    changeOneKey(vocabularyOf(map));
    scanAndClear(vocabularyOf(map));

    assertThat(stream(other.entries())).containsExactly(Map.entry(1, "other"));
  }

  private static void changeOneKey(Vocabulary<Integer, String> map) {
    assertThat(map.get(1)).isNull();
    assertThat(map.containsKey(1)).isFalse();
    assertThat(map.getOrDefault(1, "none")).isEqualTo("none");
    assertThat(map.getOrDefault(1, null)).isNull();

    assertThat(map.compareAndSet(1, "", "x")).isFalse();
    assertThat(map.putIfAbsent(1, "x")).isTrue();
    assertThat(map.compareAndSet(1, "y", "z")).isFalse();
    assertThat(map.compareAndSet(1, "x", "a")).isTrue();
    assertThat(map.putIfAbsent(1, "b")).isFalse();
    assertThat(map.containsKey(1)).isTrue();
    assertThat(map.update(1, old -> old + "c")).isEqualTo("ac");

    RuntimeException failure = new ArithmeticException();
    assertThatThrownBy(() ->
            map.update(
                1,
                old -> {
                  throw failure;
                }))
        .isSameAs(failure);
    assertThat(map.getOrDefault(1, "none")).isEqualTo("ac");

    assertThat(map.update(1, old -> null)).isNull();
    assertThat(map.containsKey(1)).isFalse();
    assertThat(map.update(1, old -> old == null ? "" : "present")).isEmpty();
    assertThat(map.containsKey(1)).isTrue();
    map.delete(1);
    assertThat(map.get(1)).isNull();
  }

  private static void scanAndClear(Vocabulary<Integer, String> map) {
    Object entries = map.entries();
    IntStream.range(0, MANY).forEach(key -> map.put(key, "v" + key));

    assertThat(stream(entries).findFirst()).as("an abandoned scan").isPresent();
    assertThat(stream(entries).map(Map.Entry::getKey).sorted())
        .containsExactlyElementsOf(IntStream.range(0, MANY).boxed().toList());

    stream(entries)
        .forEach(entry -> {
          assertThat(entry.getValue()).isEqualTo("v" + entry.getKey());
          if (entry.getKey() % 30 == 0) {
            map.delete(entry.getKey());
          }
        });
    Map<Integer, String> rest = new HashMap<>();
    map.forEach(rest::put);
    assertThat(rest).hasSize(MANY - MANY / 30).containsEntry(1, "v1");

    map.clear();
    assertThat(stream(entries)).isEmpty();
    assertThat(map.putIfAbsent(1, "again")).isTrue();
  }

  @SuppressWarnings("unchecked")
  private static Stream<Map.Entry<Integer, String>> stream(Object entries) {
    return entries instanceof Scan
        ? ((Scan<Integer, String>) entries).stream()
        : ((Entries<Integer, String>) entries).stream();
  }

  /** Passes each call to the store's method of the same name, parameter types and return type. */
  @SuppressWarnings("unchecked")
  private static Vocabulary<Integer, String> vocabularyOf(Object map) {
    return (Vocabulary<Integer, String>)
        Proxy.newProxyInstance(
            Vocabulary.class.getClassLoader(),
            new Class<?>[] {Vocabulary.class},
            (proxy, method, arguments) -> {
              Method own = map.getClass().getMethod(method.getName(), method.getParameterTypes());
              assertThat(own.getReturnType()).as("%s", own).isAssignableTo(method.getReturnType());
              try {
                return own.invoke(map, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
