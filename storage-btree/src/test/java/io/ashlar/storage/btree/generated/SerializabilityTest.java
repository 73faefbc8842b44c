package io.ashlar.storage.btree.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.ConflictException;
import io.ashlar.storage.btree.Cursor;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Stores;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.Tree;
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
import java.util.NavigableMap;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Concurrent transactions, replayed in commit order against a {@code TreeMap}, read the same. */
@Timeout(300)
@Tag("generated")
class SerializabilityTest {
  private static final int KEYS = 120;

  /** A transaction's operations, each of which asserts its result on the model. */
  private record Committed(
      long version, boolean wrote, List<Consumer<TreeMap<Integer, String>>> steps) {}

  private static final class Client {
    final Transaction tx;
    final List<Consumer<TreeMap<Integer, String>>> steps = new ArrayList<>();
    boolean wrote;

    /**
     * Whether the client reads only for update, which makes snapshot isolation serializable too.
     */
    final boolean readsForUpdate;

    /** Many steps share a bound with the one before, or lie next to it. */
    int lastFrom = -1;

    int lastTo;

    Client(BTreeStore store, Isolation isolation) {
      this(store, isolation, false);
    }

    Client(BTreeStore store, Isolation isolation, boolean readsForUpdate) {
      tx = store.begin(isolation);
      this.readsForUpdate = readsForUpdate;
    }

    void step(RandomGenerator random) {
      Tree<Integer, String> tree = Stores.tree(tx);
      int relation = lastFrom < 0 ? 0 : random.nextInt(6);
      int key =
          switch (relation) {
            case 3 -> lastFrom;
            case 4 -> Math.min(KEYS - 1, Math.max(0, lastTo - 1 - random.nextInt(20)));
            case 5 -> Math.min(KEYS - 1, random.nextBoolean() ? lastFrom + 1 : lastTo);
            default -> random.nextInt(KEYS);
          };
      int to = relation == 4 ? lastTo : key + 1 + random.nextInt(20);
      lastFrom = key;
      lastTo = to;
      int kind = random.nextInt(20);
      wrote |= kind >= 10;
      if (readsForUpdate && kind >= 10) {
        // The first committer wins, so what is overwritten has not changed since the snapshot.
        scan(tree, key, kind == 19 ? key + 3 : key + 1);
      }
      if (kind < 3 || (readsForUpdate && kind < 6)) {
        String value = readsForUpdate ? tree.getForUpdate(key) : tree.get(key);
        steps.add(model -> assertThat(model.get(key)).isEqualTo(value));
      } else if (kind < 5 || (readsForUpdate && kind < 10)) {
        if (random.nextInt(8) == 0) {
          readMoreThanFits(tree, random);
        }
        count(tree, key, to);
        if (random.nextBoolean()) {
          count(tree, key - random.nextInt(2) * 9, to + random.nextInt(2) * 9);
        }
      } else if (kind < 7) {
        scan(tree, key, to);
      } else if (kind < 10) {
        if (random.nextInt(3)
            == 0) { // The cursor then has to skip a deletion of its own transaction.
          int deleted = key + random.nextInt(-4, 5);
          tree.delete(deleted);
          steps.add(model -> model.remove(deleted));
          wrote = true;
        }
        walk(tree.cursor(key - 10, to), key - 10, to, key, random);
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

    void count(Tree<Integer, String> tree, int from, int to) {
      long count = readsForUpdate ? tree.countRangeForUpdate(from, to) : tree.countRange(from, to);
      steps.add(model -> assertThat((long) model.subMap(from, to).size()).isEqualTo(count));
    }

    void scan(Tree<Integer, String> tree, int from, int to) {
      List<Map.Entry<Integer, String>> entries = new ArrayList<>();
      tree.entries(from, to).forEach(entries::add);
      steps.add(
          model -> assertThat(List.copyOf(model.subMap(from, to).entrySet())).isEqualTo(entries));
    }

    /** The transaction then remembers its reads less precisely. */
    void readMoreThanFits(Tree<Integer, String> tree, RandomGenerator random) {
      int first = random.nextBoolean() ? KEYS + 40 : -200;
      boolean counts = random.nextBoolean();
      for (int key = first; key < first + 160; key += 2) {
        assertThat(
                counts
                    ? tree.countRangeForUpdate(key, key + 1) == 0
                    : tree.getForUpdate(key) == null)
            .isTrue();
      }
    }

    /** A cursor has read its entries and the gaps between them, even if it stops early. */
    void walk(Cursor<Integer, String> cursor, int from, int to, int key, RandomGenerator random) {
      int move = random.nextInt(4);
      Integer at = null;
      for (int left = 1 + random.nextInt(3); left > 0; left--, move = 4 + random.nextInt(2)) {
        switch (move) {
          case 0 -> cursor.seekToFirst();
          case 1 -> cursor.seekToLast();
          case 2 -> cursor.seek(key);
          case 3 -> cursor.seekForPrev(key);
          case 4 -> cursor.next();
          default -> cursor.prev();
        }
        int origin =
            move < 2 ? (move == 0 ? from : to) : move < 4 ? key : at + (move == 4 ? 1 : -1);
        boolean isUpward = move % 2 == 0;
        Map.Entry<Integer, String> found =
            cursor.isValid() ? Map.entry(cursor.key(), cursor.value()) : null;
        steps.add(model -> {
          NavigableMap<Integer, String> range = model.subMap(from, true, to, false);
          assertThat(isUpward ? range.ceilingEntry(origin) : range.floorEntry(origin))
              .isEqualTo(found);
        });
        if (found == null) {
          return;
        }
        at = found.getKey();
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

  @Seeds(value = 40, quick = 3)
  void interleavedTransactionsAreSerializable(SeededRandom random) {
    interleave(random, Isolation.SERIALIZABLE, false);
  }

  @Seeds(value = 10, quick = 2)
  void readsForUpdateMakeSnapshotIsolationSerializable(SeededRandom random) {
    interleave(random, Isolation.REPEATABLE_READ, true);
  }

  /**
   * Each attempt but the last reads a key that another thread then changes, and writes a different
   * one.
   */
  @Seeds(value = 20, quick = 4)
  void updateRepeatsUntilItsReadsAreCurrent(SeededRandom random) {
    try (BTreeStore store = Stores.inMemory()) {
      for (int conflicts = 0; conflicts <= 3; conflicts++) {
        AtomicInteger left = new AtomicInteger(conflicts);
        List<CompletableFuture<Void>> late = new ArrayList<>();
        Function<Transaction, String> copy =
            tx -> {
              String value = Stores.tree(tx).getOrDefault(0, "");
              if (left.getAndDecrement() > 0) {
                Stores.inThread(() -> Stores.put(store, 0, 1, value + "x")).join();
              } else if (store.stats().exclusiveRuns() > 0) {
                late.add(
                    Stores.inThread(
                        () -> store.update(rival -> Stores.tree(rival).put(2, "late"))));
              }
              Stores.tree(tx).put(1, value);
              return value;
            };
        if (random.nextBoolean()) {
          assertThat(store.updateAndGet(copy)).isEqualTo(Stores.content(store).getOrDefault(0, ""));
        } else {
          store.update(tx -> assertThat(copy.apply(tx)).isNotNull());
        }
        late.forEach(CompletableFuture::join);
        assertThat(left).hasValue(-1);
        assertThat(Stores.content(store).get(1))
            .isEqualTo(Stores.content(store).getOrDefault(0, ""));
      }
    }
  }

  @Test
  void replayFindsTheAnomaliesOfSnapshotIsolation() {
    assertThatThrownBy(() -> interleave(SeededRandom.of(1), Isolation.REPEATABLE_READ, false))
        .isInstanceOf(AssertionError.class);
  }

  private static void interleave(SeededRandom random, Isolation isolation, boolean readsForUpdate) {
    BTreeOptions options = Stores.tiny().maxTransactionBytes(8 << 10).build();
    try (BTreeStore store = BTreeStore.open(Stores.directory(CrashFileSystem.create()), options)) {
      List<Committed> history = new ArrayList<>();
      Client[] clients = new Client[4];
      Arrays.setAll(clients, i -> new Client(store, isolation, readsForUpdate));
      for (int step = 0; step < 2_000; step++) {
        int i = random.nextInt(clients.length);
        clients[i].step(random);
        if (random.nextInt(4) == 0) {
          clients[i].commit(history);
          clients[i] = new Client(store, isolation, readsForUpdate);
        }
      }
      assertThat(store.verify().entries()).isEqualTo(Stores.content(store).size());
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
                store.verify();
                store.backup(disk.getPath("/backup" + i));
              }
            }
          });

      replay(history, store);
      assertThat(Stores.afterCrash(disk, CrashPolicy.LOSE_UNSYNCED))
          .isEqualTo(Stores.content(store));
      assertThat(store.verify().snapshotPages()).isZero();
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
