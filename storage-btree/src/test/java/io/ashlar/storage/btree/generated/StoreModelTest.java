package io.ashlar.storage.btree.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Cursor;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Stores;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.btree.TreeReader;
import io.ashlar.storage.btree.TreeWriter;
import io.ashlar.storage.btree.VerificationReport;
import io.ashlar.storage.log.Scan;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;

/** Random operations agree with a {@code TreeMap}, across snapshots, compactions and restarts. */
@Tag("generated")
class StoreModelTest {
  private static final List<String> TREES = List.of("a", "ab", "b");
  private static final HexFormat HEX = HexFormat.of();

  /** Keys and values in hexadecimal, whose order is that of the bytes. */
  private static final StorageCodec<String> CODEC = StorageCodec.of(HEX::parseHex, HEX::formatHex);

  /** Enough entries to fill several leaves. */
  private static final int SEVERAL_PAGES = 150;

  private SeededRandom random;

  private enum Maintenance {
    COMPACT,
    VERIFY,
    @Weight(2)
    OPEN_SNAPSHOT,
    CLOSE_SNAPSHOT,
    @Weight(2)
    SCAN_WHILE_WRITING,
    @Weight(20)
    NONE
  }

  @Seeds(value = 40, quick = 4)
  void agreesWithATreeMap(SeededRandom seeded) {
    random = seeded;
    CrashFileSystem disk = CrashFileSystem.create();
    BTreeOptions options = Stores.tiny().pageBytes(256 << random.nextInt(3)).build();
    Map<String, NavigableMap<String, String>> model = copy(Map.of());
    for (int run = 0; run < 3; run++) {
      Map<Snapshot, Map<String, NavigableMap<String, String>>> snapshots = new LinkedHashMap<>();
      BTreeStore store = BTreeStore.open(Stores.directory(disk), options);
      for (int step = 0; step < 70; step++) {
        model = transact(store, model);
        switch (Choices.sample(random, Maintenance.class)) {
          case COMPACT -> store.compact();
          case VERIFY -> store.verify();
          case OPEN_SNAPSHOT -> snapshots.put(store.snapshot(), model);
          case CLOSE_SNAPSHOT ->
              snapshots.keySet().stream()
                  .findFirst()
                  .ifPresent(old -> finish(old, snapshots.remove(old)));
          case SCAN_WHILE_WRITING -> model = scanWhileWriting(store, model);
          case NONE -> {}
        }
        assertThat(store.stats().cleanBytes() + store.stats().dirtyBytes())
            .isLessThanOrEqualTo(options.memoryBytes());
      }
      snapshots.forEach(this::finish);
      finish(store.snapshot(), model);
      disk = disk.crash(CrashPolicy.LOSE_UNSYNCED, random);
      VerificationReport report = store.verify();
      assertThat(report.entries()).isEqualTo(model.values().stream().mapToLong(Map::size).sum());
      assertThat(report.snapshotPages()).isZero();
      assertThat(store.stats().dirtyBytes()).isZero();
      store.close();
    }
  }

  private static Map<String, NavigableMap<String, String>> copy(
      Map<String, NavigableMap<String, String>> model) {
    Map<String, NavigableMap<String, String>> copy = new TreeMap<>();
    TREES.forEach(name -> copy.put(name, new TreeMap<>(model.getOrDefault(name, new TreeMap<>()))));
    return copy;
  }

  private Map<String, NavigableMap<String, String>> transact(
      BTreeStore store, Map<String, NavigableMap<String, String>> before) {
    Map<String, NavigableMap<String, String>> after = copy(before);
    boolean reads = random.nextInt(5) > 0;
    try (Transaction tx = store.begin(Isolation.values()[random.nextInt(2)])) {
      for (int i = random.nextInt(10) == 0 ? 150 : random.nextInt(1, 8); i > 0; i--) {
        String name = TREES.get(random.nextInt(3));
        write(store.tree(name, CODEC, CODEC).in(tx), after.get(name));
        if (reads && random.nextInt(5) == 0) {
          read(store.tree(name, CODEC, CODEC).in(tx), after.get(name));
        } else if (reads && random.nextInt(20) == 0) {
          writeWhileScanning(store.tree(name, CODEC, CODEC).in(tx), after.get(name));
        }
      }
      if (random.nextInt(10) == 0) {
        return before;
      }
      tx.commit();
      return after;
    }
  }

  /** Each step of a transaction's cursor sees the writes so far, and so does each count. */
  private void writeWhileScanning(
      TreeWriter<String, String> tree, NavigableMap<String, String> model) {
    boolean ascends = random.nextBoolean();
    NavigableMap<String, String> ordered = ascends ? model : model.descendingMap();
    Map.Entry<String, String> expected = ordered.firstEntry();
    for (var entry : ascends ? tree.entries() : tree.entries().descending()) {
      assertThat(entry).isEqualTo(expected);
      if (random.nextInt(8) == 0) {
        write(tree, model);
        String from = bound();
        String to = bound();
        assertThat(tree.countRangeForUpdate(from, to)).isEqualTo(range(model, from, to).size());
      }
      expected = ordered.higherEntry(entry.getKey());
    }
    assertThat(expected).isNull();
  }

  /** Scans several pages through the handle, while other transactions commit. */
  private Map<String, NavigableMap<String, String>> scanWhileWriting(
      BTreeStore store, Map<String, NavigableMap<String, String>> before) {
    Map<String, NavigableMap<String, String>> after = copy(before);
    Tree<String, String> tree = store.tree(TREES.get(random.nextInt(3)), CODEC, CODEC);
    NavigableMap<String, String> model = after.get(tree.name());
    while (model.size() < SEVERAL_PAGES) {
      model.put(key(), "");
    }
    store.useTransaction(tx -> model.forEach(tree.in(tx)::put));
    Runnable maybeWrite =
        () -> {
          if (random.nextInt(20) == 0) {
            store.useTransaction(tx -> write(tree.in(tx), model));
          }
        };
    String from = bound();
    String to = bound();
    NavigableMap<String, String> range = range(model, from, to);

    long readers = store.stats().openReaders();
    assertThat(tree.entries().stream().findFirst()).contains(model.firstEntry());
    assertThat(tree.entries().descending().stream().findFirst()).contains(model.lastEntry());
    assertThat(tree.entries().stream().iterator().next()).isEqualTo(model.firstEntry());
    assertThatThrownBy(() -> tree.entries().forEach(entry -> entry.setValue("")))
        .isInstanceOf(UnsupportedOperationException.class);
    assertThatThrownBy(() -> tree.entries().stream().anyMatch(entry -> entry.setValue("") == null))
        .isInstanceOf(UnsupportedOperationException.class);
    assertThat(store.stats().openReaders()).as("after abandoned scans").isEqualTo(readers);

    assertOneMoment(tree.entries(from, to), range, maybeWrite);
    assertOneMoment(tree.entries(from, to).descending(), range.descendingMap(), maybeWrite);

    Map<String, String> atStart = new TreeMap<>(range);
    Map<String, String> seen = new TreeMap<>();
    tree.forEach(
        from,
        to,
        (key, value) -> {
          seen.put(key, value);
          maybeWrite.run();
        });
    assertThat(seen).isEqualTo(atStart);
    return after;
  }

  /** A scan returns the entries of its start, whatever commits meanwhile. */
  private void assertOneMoment(
      Scan<String, String> scan, NavigableMap<String, String> model, Runnable body) {
    List<Map.Entry<String, String>> atStart = List.copyOf(new TreeMap<>(model).entrySet());
    List<Map.Entry<String, String>> seen = new ArrayList<>();
    Consumer<Map.Entry<String, String>> action =
        entry -> {
          seen.add(entry);
          body.run();
        };
    switch (random.nextInt(3)) {
      case 0 -> scan.forEach(action);
      case 1 -> scan.stream().forEach(action);
      default -> scan.stream().limit(atStart.size() + 1L).forEach(action);
    }
    assertThat(seen).isEqualTo(atStart);
  }

  private enum Write {
    @Weight(5)
    PUT_LARGE,
    @Weight(65)
    PUT,
    @Weight(28)
    DELETE,
    @Weight(2)
    DELETE_RANGE
  }

  private void write(TreeWriter<String, String> tree, NavigableMap<String, String> model) {
    String key = key();
    Write kind = Choices.sample(random, Write.class);
    if (kind == Write.PUT || kind == Write.PUT_LARGE) {
      byte[] value = new byte[random.nextInt(kind == Write.PUT_LARGE ? 1_500 : 60)];
      random.nextBytes(value);
      tree.put(key, HEX.formatHex(value));
      model.put(key, HEX.formatHex(value));
    } else if (kind == Write.DELETE) {
      String present = Objects.requireNonNullElse(model.ceilingKey(key), key);
      tree.delete(present);
      model.remove(present);
    } else {
      String to = bound();
      tree.deleteRange(key, to);
      range(model, key, to).clear();
    }
  }

  /** Keys that are prefixes of each other, differ in trailing zeros, or have the sign bit. */
  private String key() {
    StringBuilder key =
        new StringBuilder(random.nextInt(4) == 0 ? "7f".repeat(random.nextInt(55)) : "");
    for (int length = random.nextInt(7); length > 0; length--) {
      key.append(List.of("00", "01", "7f", "80", "ff").get(random.nextInt(5)));
    }
    return key.toString();
  }

  private String bound() {
    return random.nextInt(4) == 0 ? null : key();
  }

  private static NavigableMap<String, String> range(
      NavigableMap<String, String> model, String from, String to) {
    String low = from == null ? "" : from;
    String high = to == null ? "g" : to;
    return model.subMap(low, true, high.compareTo(low) < 0 ? low : high, false);
  }

  private enum Move {
    SEEK_TO_FIRST,
    SEEK_TO_LAST,
    SEEK,
    SEEK_FOR_PREV,
    @Weight(5)
    NEXT,
    @Weight(5)
    PREV
  }

  private void read(TreeReader<String, String> tree, NavigableMap<String, String> model) {
    String key = key();
    assertThat(tree.get(key)).isEqualTo(model.get(key));
    assertThat(tree.containsKey(key)).isEqualTo(model.containsKey(key));
    assertThat(tree.size()).isEqualTo(model.size());
    String from = bound();
    String to = bound();
    NavigableMap<String, String> range = new TreeMap<>(range(model, from, to));
    assertThat(tree.countRange(from, to)).isEqualTo(range.size());
    assertThat(tree.isEmpty()).isEqualTo(model.isEmpty());
    assertThat(tree.entries(from, to).descending().stream().toList())
        .isEqualTo(List.copyOf(range.descendingMap().entrySet()));

    Cursor<String, String> cursor = tree.cursor(from, to);
    String expected = null;
    for (int step = 0; step < 15; step++) {
      key = key();
      Move move;
      do {
        move = Choices.sample(random, Move.class);
      } while (expected == null && (move == Move.NEXT || move == Move.PREV));
      switch (move) {
        case SEEK_TO_FIRST -> {
          cursor.seekToFirst();
          expected = range.ceilingKey("");
        }
        case SEEK_TO_LAST -> {
          cursor.seekToLast();
          expected = range.floorKey("g");
        }
        case SEEK -> {
          cursor.seek(key);
          expected = range.ceilingKey(key);
        }
        case SEEK_FOR_PREV -> {
          cursor.seekForPrev(key);
          expected = range.floorKey(key);
        }
        case NEXT -> {
          cursor.next();
          expected = range.higherKey(expected);
        }
        case PREV -> {
          cursor.prev();
          expected = range.lowerKey(expected);
        }
      }
      assertThat(cursor.isValid() ? cursor.key() : null).isEqualTo(expected);
      if (expected != null) {
        assertThat(cursor.value()).isEqualTo(range.get(expected));
        assertCopies(cursor::key, expected);
        assertCopies(cursor::value, range.get(expected));
      }
    }
  }

  private static void assertCopies(Function<byte[], Integer> copy, String expected) {
    byte[] target = new byte[copy.apply(new byte[0])];
    assertThat(copy.apply(target)).isEqualTo(target.length);
    assertThat(HEX.formatHex(target)).isEqualTo(expected);
  }

  private void finish(Snapshot snapshot, Map<String, NavigableMap<String, String>> model) {
    try (snapshot) {
      model.forEach((name, entries) -> {
        TreeReader<String, String> tree =
            Stores.storeOf(snapshot).tree(name, CODEC, CODEC).at(snapshot);
        assertThat(List.copyOf(Stores.toMap(tree).entrySet()))
            .isEqualTo(List.copyOf(entries.entrySet()));
        read(tree, entries);
      });
      assertThat(snapshot.treeNames())
          .isEqualTo(TREES.stream().filter(name -> !model.get(name).isEmpty()).toList());
    }
  }
}
