package io.ashlar.benchmarks.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.testkit.process.FreePorts;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("server")
class ReplicatedStoreTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "hazelcast"})
  void everyLibraryReadsWhatWasWritten(String library) throws IOException {
    ReplicatedStore store = ReplicatedStore.of(library);
    List<Integer> ports = Stream.generate(FreePorts::next).limit(3).toList();
    List<Closeable> nodes =
        List.of(store.serve(0, ports), store.serve(1, ports), store.serve(2, ports));

    try (ReplicatedStore.Client client = store.connect(ports)) {
      client.put(1, new byte[] {10});
      client.putAsync(2, new byte[] {20}).toCompletableFuture().join();

      assertThat(client.getAsync(1).toCompletableFuture().join()).containsExactly(10);
      assertThat(client.get(2)).containsExactly(20);
      assertThat(client.get(3)).isNull();
      requireWholeBucketCalls(client);
      requireCompareAndSet(store, ports);
      try (ReplicatedStore.Counter counter = store.connectToCounter(ports)) {
        assertThat(counter.increment()).isEqualTo(1);
        assertThat(counter.increment()).isEqualTo(2);
      }
    } finally {
      for (Closeable node : nodes) {
        node.close();
      }
    }
  }

  @Test
  void raftMapComparesAndSets() throws IOException {
    ReplicatedStore store = ReplicatedStore.of("raft");
    List<Integer> ports = List.of(FreePorts.next());
    Closeable node = store.serve(0, ports);

    try (node) {
      requireCompareAndSet(store, ports);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "etcd"})
  void everyWatchSeesOnlyItsPrefix(String library) throws IOException {
    assumeInstalled(library);
    ReplicatedStore store = ReplicatedStore.of(library);
    List<Integer> ports = List.of(FreePorts.next());
    List<String> changes = new CopyOnWriteArrayList<>();
    Closeable node = store.serve(0, ports);
    try (node;
        ReplicatedStore.WatchedMap map = store.connectToWatchedMap(ports)) {
      map.watch("idle/", () -> changes.add("idle"));
      map.watch("busy/", () -> changes.add("busy"));

      map.put("busy/1", new byte[1]);
      map.put("busy/2", new byte[1]);

      await().until(() -> changes.equals(List.of("busy", "busy")));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ashlar-disk", "etcd-disk"})
  void everyStoreOnDiskReadsWhatWasWritten(String library) throws IOException {
    assumeInstalled(library);
    ReplicatedStore store = ReplicatedStore.of(library);
    List<Integer> ports = Stream.generate(FreePorts::next).limit(3).toList();
    try (Closeable _ = store.serve(0, ports);
        Closeable _ = store.serve(1, ports);
        Closeable _ = store.serve(2, ports);
        ReplicatedStore.Entries entries = store.connectToEntries(ports)) {
      entries.put(1, new byte[] {10});

      assertThat(entries.get(1)).containsExactly(10);
      assertThat(entries.get(2)).isNull();
    }
  }

  private static void assumeInstalled(String library) {
    assumeTrue(
        !library.startsWith("etcd")
            || Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(folder -> new File(folder, "etcd").canExecute()),
        "install the package etcd-server");
  }

  private static void requireWholeBucketCalls(ReplicatedStore.Client client) {
    client.putAsync(3, new byte[5], Duration.ofMillis(1)).toCompletableFuture().join();
    await().until(() -> !client.containsKey(3));

    assertThat(client.containsKey(1)).isTrue();
    assertThat(client.scan()).isEqualTo(2);
    await().until(() -> client.size() == 2);
    client.clear();
    assertThat(client.size()).isZero();
  }

  private static void requireCompareAndSet(ReplicatedStore store, List<Integer> ports)
      throws IOException {
    try (ReplicatedStore.Registers registers = store.connectToRegisters(ports)) {
      registers.put(7, new byte[] {1});

      assertThat(registers.compareAndSet(7, new byte[] {2}, new byte[] {3})).isFalse();
      assertThat(registers.compareAndSet(7, new byte[] {1}, new byte[] {4})).isTrue();
      assertThat(registers.get(7)).containsExactly(4);
    }
  }
}
