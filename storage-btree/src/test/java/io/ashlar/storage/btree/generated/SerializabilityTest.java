package io.ashlar.storage.btree.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.CheckedFunction;
import io.ashlar.storage.btree.ConflictException;
import io.ashlar.storage.btree.Cursor;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Stores;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.btree.TreeWriter;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.io.IOException;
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
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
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
  private static final List<Move> SEEKS =
      List.of(Move.SEEK_TO_FIRST, Move.SEEK_TO_LAST, Move.SEEK, Move.SEEK_FOR_PREV);

  /** A transaction's operations, each of which asserts its result on the model. */
  private record Committed(
      long version, boolean wrote, List<Consumer<TreeMap<Integer, String>>> steps) {}

  private enum Step {
    @Weight(2)
    GET,
    CONTAINS_KEY,
    @Weight(2)
    COUNT,
    @Weight(2)
    SCAN,
    ABANDONED_SCAN,
    ABANDONED_DESCENDING_SCAN,
    IS_EMPTY,
    @Weight(3)
    MOVE_CURSOR,
    @Weight(5)
    PUT,
    PUT_LARGE,
    PUT_IF_ABSENT,
    COMPARE_AND_SET,
    UPDATE,
    @Weight(2)
    DELETE,
    DELETE_RANGE;

    /** Returns the step that takes this one's place in a client that reads only for update. */
    Step forUpdate() {
      return switch (this) {
        case CONTAINS_KEY, SCAN -> GET;
        case ABANDONED_SCAN, ABANDONED_DESCENDING_SCAN, IS_EMPTY, MOVE_CURSOR -> COUNT;
        default -> this;
      };
    }
  }

  /** How the range of a step relates to that of the step before. */
  private enum Bounds {
    @Weight(3)
    UNRELATED,
    SAME_START,
    SAME_END,
    ADJACENT
  }

  private enum Move {
    SEEK_TO_FIRST,
    SEEK_TO_LAST,
    SEEK,
    SEEK_FOR_PREV,
    NEXT,
    PREV
  }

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

    Client(Transaction tx, boolean readsForUpdate) {
      this.tx = tx;
      this.readsForUpdate = readsForUpdate;
    }

    void step(RandomGenerator random) {
      Bounds bounds = lastFrom < 0 ? Bounds.UNRELATED : Choices.sample(random, Bounds.class);
      int key =
          switch (bounds) {
            case UNRELATED -> random.nextInt(KEYS);
            case SAME_START -> lastFrom;
            case SAME_END -> Math.min(KEYS - 1, Math.max(0, lastTo - 1 - random.nextInt(20)));
            case ADJACENT -> Math.min(KEYS - 1, random.nextBoolean() ? lastFrom + 1 : lastTo);
          };
      int to = bounds == Bounds.SAME_END ? lastTo : key + 1 + random.nextInt(20);
      lastFrom = key;
      lastTo = to;
      Step step = Choices.sample(random, Step.class);
      perform(readsForUpdate ? step.forUpdate() : step, key, to, random);
    }

    void perform(Step step, int key, int to, RandomGenerator random) {
      TreeWriter<Integer, String> tree = Stores.tree(tx);
      String value = "v".repeat(step == Step.PUT_LARGE ? 300 : 10) + random.nextInt(3);
      switch (step) {
        case GET -> {
          String found = readsForUpdate ? tree.getForUpdate(key) : tree.get(key);
          steps.add(model -> assertThat(model.get(key)).isEqualTo(found));
        }
        case CONTAINS_KEY -> {
          boolean found = tree.containsKey(key);
          steps.add(model -> assertThat(model.containsKey(key)).isEqualTo(found));
        }
        case COUNT -> {
          if (random.nextInt(8) == 0) {
            readMoreThanFits(tree, random);
          }
          count(tree, key, to);
          if (random.nextBoolean()) {
            count(tree, key - random.nextInt(2) * 9, to + random.nextInt(2) * 9);
          }
        }
        case SCAN -> scan(tree, key, to);
        case ABANDONED_SCAN -> {
          var first = tree.entries(key, to).stream().limit(2).toList();
          steps.add(model ->
              assertThat(model.subMap(key, to).entrySet().stream().limit(2).toList())
                  .isEqualTo(first));
        }
        case ABANDONED_DESCENDING_SCAN -> {
          var last = tree.entries(key, to).descending().stream().limit(2).toList();
          steps.add(model ->
              assertThat(
                      model.subMap(key, true, to, false).descendingMap().entrySet().stream()
                          .limit(2)
                          .toList())
                  .isEqualTo(last));
        }
        case IS_EMPTY -> {
          boolean isEmpty = tree.isEmpty();
          steps.add(model -> assertThat(model.isEmpty()).isEqualTo(isEmpty));
        }
        case MOVE_CURSOR -> {
          if (random.nextInt(3) == 0) {
            // The cursor then has to skip a deletion of its own transaction.
            perform(Step.DELETE, key + random.nextInt(-4, 5), to, random);
          }
          move(tree.cursor(key - 10, to), key - 10, to, key, random);
        }
        case PUT, PUT_LARGE -> {
          beforeOverwriting(tree, key, key + 1);
          tree.put(key, value);
          steps.add(model -> model.put(key, value));
        }
        case PUT_IF_ABSENT -> {
          boolean wasAbsent = tree.putIfAbsent(key, value);
          wrote |= wasAbsent;
          steps.add(
              model -> assertThat(model.putIfAbsent(key, value) == null).isEqualTo(wasAbsent));
        }
        case COMPARE_AND_SET -> {
          String guess = "v".repeat(10) + random.nextInt(3);
          boolean matched = tree.compareAndSet(key, guess, value);
          wrote |= matched;
          steps.add(model -> assertThat(model.replace(key, guess, value)).isEqualTo(matched));
        }
        case UPDATE -> {
          UnaryOperator<String> change =
              old -> old == null ? value : old.endsWith("0") ? null : old + "0";
          String changed = tree.update(key, change);
          wrote = true;
          steps.add(model ->
              assertThat(model.compute(key, (same, old) -> change.apply(old))).isEqualTo(changed));
        }
        case DELETE -> {
          beforeOverwriting(tree, key, key + 1);
          tree.delete(key);
          steps.add(model -> model.remove(key));
        }
        case DELETE_RANGE -> {
          beforeOverwriting(tree, key, key + 3);
          tree.deleteRange(key, key + 3);
          steps.add(model -> model.subMap(key, key + 3).clear());
        }
      }
    }

    void beforeOverwriting(TreeWriter<Integer, String> tree, int from, int to) {
      wrote = true;
      if (readsForUpdate) {
        // The first committer wins, so what is overwritten has not changed since the snapshot.
        scan(tree, from, to);
      }
    }

    void count(TreeWriter<Integer, String> tree, int from, int to) {
      long count = readsForUpdate ? tree.countRangeForUpdate(from, to) : tree.countRange(from, to);
      steps.add(model -> assertThat((long) model.subMap(from, to).size()).isEqualTo(count));
    }

    void scan(TreeWriter<Integer, String> tree, int from, int to) {
      List<Map.Entry<Integer, String>> entries = new ArrayList<>();
      tree.entries(from, to).forEach(entries::add);
      steps.add(
          model -> assertThat(List.copyOf(model.subMap(from, to).entrySet())).isEqualTo(entries));
    }

    /** The transaction then remembers its reads less precisely. */
    void readMoreThanFits(TreeWriter<Integer, String> tree, RandomGenerator random) {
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
    void move(Cursor<Integer, String> cursor, int from, int to, int key, RandomGenerator random) {
      Move move = SEEKS.get(random.nextInt(SEEKS.size()));
      int at = key;
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        switch (move) {
          case SEEK_TO_FIRST -> cursor.seekToFirst();
          case SEEK_TO_LAST -> cursor.seekToLast();
          case SEEK -> cursor.seek(key);
          case SEEK_FOR_PREV -> cursor.seekForPrev(key);
          case NEXT -> cursor.next();
          case PREV -> cursor.prev();
        }
        int origin =
            switch (move) {
              case SEEK_TO_FIRST -> from;
              case SEEK_TO_LAST -> to;
              case SEEK, SEEK_FOR_PREV -> key;
              case NEXT -> at + 1;
              case PREV -> at - 1;
            };
        boolean isUpward = move == Move.SEEK_TO_FIRST || move == Move.SEEK || move == Move.NEXT;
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
        move = random.nextBoolean() ? Move.NEXT : Move.PREV;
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
  void transactionRepeatsUntilItsReadsAreCurrent(SeededRandom random) {
    try (BTreeStore store = Stores.inMemory()) {
      for (int conflicts = 0; conflicts <= 3; conflicts++) {
        AtomicInteger left = new AtomicInteger(conflicts);
        List<CompletableFuture<Void>> late = new ArrayList<>();
        CheckedFunction<Transaction, String, RuntimeException> copy =
            tx -> {
              String value = Stores.tree(tx).getOrDefault(0, "");
              if (left.getAndDecrement() > 0) {
                Stores.inThread(() -> Stores.put(store, 0, 1, value + "x")).join();
              } else if (store.stats().exclusiveRuns() > 0) {
                late.add(
                    Stores.inThread(
                        () -> store.useTransaction(rival -> Stores.tree(rival).put(2, "late"))));
              }
              Stores.tree(tx).put(1, value);
              return value;
            };
        if (random.nextBoolean()) {
          assertThat(store.inTransaction(copy))
              .isEqualTo(Stores.content(store).getOrDefault(0, ""));
        } else {
          store.useTransaction(tx -> assertThat(copy.apply(tx)).isNotNull());
        }
        late.forEach(CompletableFuture::join);
        assertThat(left).hasValue(-1);
        assertThat(Stores.content(store).get(1))
            .isEqualTo(Stores.content(store).getOrDefault(0, ""));
      }
    }
  }

  /** The attempt that throws is any of the four, including the one that runs exclusively. */
  @Seeds(value = 20, quick = 2)
  void checkedExceptionRollsBackAnyAttemptAndArrivesUnwrapped(SeededRandom random) {
    try (BTreeStore store = Stores.inMemory()) {
      for (int conflicts = 0; conflicts <= 3; conflicts++) {
        Stores.put(store, 0, KEYS, "round " + conflicts);
        AtomicInteger left = new AtomicInteger(conflicts);
        AtomicReference<Map<Integer, String>> committed = new AtomicReference<>();
        IOException failure = new IOException();
        try {
          store.useTransaction(tx -> {
            committed.set(Stores.toMap(Stores.tree(tx)));
            Client client = new Client(tx, false);
            IntStream.range(0, 5).forEach(step -> client.step(random));
            Stores.tree(tx).clear();
            if (left.getAndDecrement() == 0) {
              throw failure;
            }
            Stores.inThread(() -> Stores.put(store, 0, 1, "rival " + left)).join();
          });
          fail("the transaction has committed");
        } catch (IOException e) {
          assertThat(e).isSameAs(failure);
        }
        assertThat(Stores.content(store)).isEqualTo(committed.get());
      }
      assertThat(store.stats().exclusiveRuns()).isOne();
      assertThat(store.stats().openReaders()).isZero();
      Stores.inThread(() -> Stores.put(store, 0, 1, "the commit lock is free")).join();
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
      Arrays.setAll(clients, i -> new Client(store.begin(isolation), readsForUpdate));
      for (int step = 0; step < 2_000; step++) {
        int i = random.nextInt(clients.length);
        clients[i].step(random);
        if (random.nextInt(10) == 0) {
          history.add(callHandle(store, random));
        }
        if (random.nextInt(4) == 0) {
          clients[i].commit(history);
          clients[i] = new Client(store.begin(isolation), readsForUpdate);
        }
      }
      assertThat(store.verify().entries()).isEqualTo(Stores.content(store).size());
      assertThat(store.stats().conflicts()).isPositive();
      assertThat(store.stats().commits()).isGreaterThan(store.stats().conflicts());
      replay(history, store);
    }
  }

  private enum DirectCall {
    GET,
    CONTAINS_KEY,
    COUNT,
    @Weight(3)
    PUT,
    PUT_IF_ABSENT,
    COMPARE_AND_SET,
    UPDATE,
    DELETE,
    DELETE_RANGE
  }

  /** A direct call is a whole transaction, which commits while those of the clients are open. */
  private static Committed callHandle(BTreeStore store, RandomGenerator random) {
    Tree<Integer, String> tree = Stores.handle(store);
    int key = random.nextInt(KEYS);
    String value = "v".repeat(10) + random.nextInt(3);
    long before = store.read(Snapshot::version);
    Consumer<TreeMap<Integer, String>> step =
        switch (Choices.sample(random, DirectCall.class)) {
          case GET -> expect(tree.get(key), model -> model.get(key));
          case CONTAINS_KEY -> expect(tree.containsKey(key), model -> model.containsKey(key));
          case COUNT ->
              expect(tree.countRange(key, null), model -> (long) model.tailMap(key).size());
          case PUT_IF_ABSENT ->
              expect(tree.putIfAbsent(key, value), model -> model.putIfAbsent(key, value) == null);
          case COMPARE_AND_SET ->
              expect(
                  tree.compareAndSet(key, value, "set"), model -> model.replace(key, value, "set"));
          case UPDATE ->
              expect(
                  tree.update(key, old -> old == null ? value : null),
                  model -> model.compute(key, (same, old) -> old == null ? value : null));
          case PUT -> {
            tree.put(key, value);
            yield model -> model.put(key, value);
          }
          case DELETE -> {
            tree.delete(key);
            yield model -> model.remove(key);
          }
          case DELETE_RANGE -> {
            tree.deleteRange(key, key + 3);
            yield model -> model.subMap(key, key + 3).clear();
          }
        };
    long after = store.read(Snapshot::version);
    return new Committed(after, after != before, List.of(step));
  }

  private static Consumer<TreeMap<Integer, String>> expect(
      Object result, Function<TreeMap<Integer, String>, Object> sameCall) {
    return model -> assertThat(result).isEqualTo(sameCall.apply(model));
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
              Client client = new Client(store.begin(Isolation.SERIALIZABLE), false);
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
