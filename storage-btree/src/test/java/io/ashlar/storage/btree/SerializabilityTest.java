package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Concurrent transactions, replayed in commit order against a {@code TreeMap}, read the same. */
@Timeout(300)
class SerializabilityTest {
  private static final int KEYS = 120;

  /** A transaction's operations, each of which asserts its result on the model. */
  private record Committed(
      long version, boolean wrote, List<Consumer<TreeMap<Integer, String>>> steps) {}

  private static final class Client {
    final Transaction tx;
    final List<Consumer<TreeMap<Integer, String>>> steps = new ArrayList<>();
    boolean wrote;

    Client(BTreeStore store, Isolation isolation) {
      tx = store.begin(isolation);
    }

    void step(RandomGenerator random) {
      Tree<Integer, String> tree = Stores.tree(tx);
      int key = random.nextInt(KEYS);
      int to = key + 1 + random.nextInt(20);
      int kind = random.nextInt(20);
      wrote |= kind >= 10;
      if (kind < 4) {
        String value = tree.get(key);
        steps.add(model -> assertThat(model.get(key)).isEqualTo(value));
      } else if (kind < 6) {
        long count = tree.countRange(key, to);
        steps.add(model -> assertThat((long) model.subMap(key, to).size()).isEqualTo(count));
      } else if (kind < 8) {
        List<Map.Entry<Integer, String>> entries = new ArrayList<>();
        tree.entries(key, to).forEach(entries::add);
        steps.add(
            model -> assertThat(List.copyOf(model.subMap(key, to).entrySet())).isEqualTo(entries));
      } else if (kind < 10) {
        Cursor<Integer, String> cursor = tree.cursor(null, null);
        cursor.seekForPrev(key);
        Integer floor = cursor.isValid() ? cursor.key() : null;
        steps.add(model -> assertThat(model.floorKey(key)).isEqualTo(floor));
      } else if (kind < 17) {
        String value = "v".repeat(kind == 10 ? 300 : 10) + random.nextInt(3);
        tree.put(key, value);
        steps.add(model -> model.put(key, value));
      } else if (kind < 19) {
        tree.delete(key);
        steps.add(model -> model.remove(key));
      } else {
        tree.deleteRange(key, key + 3);
        steps.add(model -> model.subMap(key, key + 3).clear());
      }
    }

    void commit(Collection<Committed> history) {
      try {
        history.add(new Committed(tx.commit(), wrote, steps));
      } catch (ConflictException e) {
        assertThat(wrote).as("a read-only transaction never fails").isTrue();
      }
    }
  }

  @Seeds(value = 50, quick = 5)
  void interleavedTransactionsAreSerializable(SeededRandom random) {
    interleave(random, Isolation.SERIALIZABLE);
  }

  @Test
  void replayFindsTheAnomaliesOfSnapshotIsolation() {
    assertThatThrownBy(() -> interleave(SeededRandom.of(1), Isolation.REPEATABLE_READ))
        .isInstanceOf(AssertionError.class);
  }

  private static void interleave(SeededRandom random, Isolation isolation) {
    try (BTreeStore store = Stores.inMemory()) {
      List<Committed> history = new ArrayList<>();
      Client[] clients = new Client[4];
      Arrays.setAll(clients, i -> new Client(store, isolation));
      for (int step = 0; step < 2_000; step++) {
        int i = random.nextInt(clients.length);
        clients[i].step(random);
        if (random.nextInt(4) == 0) {
          clients[i].commit(history);
          clients[i] = new Client(store, isolation);
        }
      }
      assertThat(store.stats().conflicts()).isPositive();
      assertThat(store.stats().commits()).isGreaterThan(store.stats().conflicts());
      replay(history, store);
    }
  }

  @Seeds(value = 10, quick = 2)
  void threadsAreSerializableDuringCheckpointsCompactionsAndBackups(SeededRandom seeded) {
    CrashFileSystem disk = CrashFileSystem.create();
    try (BTreeStore store = Stores.open(disk)) {
      Queue<Committed> history = new ConcurrentLinkedQueue<>();
      Stores.inParallel(
          4,
          thread -> {
            RandomGenerator random = new SplittableRandom(seeded.seed() * 4 + thread);
            for (int i = 0; i < 400; i++) {
              Client client = new Client(store, Isolation.SERIALIZABLE);
              IntStream.range(0, 4).forEach(step -> client.step(random));
              client.commit(history);
              if (thread == 0 && i % 50 == 0) {
                store.compact();
                store.check();
                store.backup(disk.getPath("/backup" + i));
              }
            }
          });

      replay(history, store);
      assertThat(Stores.afterCrash(disk, CrashPolicy.LOSE_UNSYNCED))
          .isEqualTo(Stores.content(store));
      assertThat(store.check().snapshotPages()).isZero();
    }
  }

  private static void replay(Collection<Committed> history, BTreeStore store) {
    TreeMap<Integer, String> model = new TreeMap<>();
    history.stream()
        .sorted(Comparator.comparingLong(Committed::version).thenComparing(each -> !each.wrote))
        .forEachOrdered(each -> each.steps.forEach(step -> step.accept(model)));
    assertThat(Stores.content(store)).isEqualTo(model);
  }
}
