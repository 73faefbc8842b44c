package io.ashlar.benchmarks.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.process.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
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
    List<Closeable> nodes = IntStream.range(0, 3).mapToObj(i -> store.serve(i, ports)).toList();

    try (ReplicatedStore.Client client = store.connect(ports)) {
      client.put(1, new byte[] {10});
      client.putAsync(2, new byte[] {20}).toCompletableFuture().join();

      assertThat(client.getAsync(1).toCompletableFuture().join()).containsExactly(10);
      assertThat(client.get(2)).containsExactly(20);
      assertThat(client.get(3)).isNull();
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
