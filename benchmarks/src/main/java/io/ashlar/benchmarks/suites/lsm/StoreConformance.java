package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.benchmarks.suites.lsm.StoreSubject.Settings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a store gives the same results as a sorted map, also after it was closed and opened
 * again.
 */
public final class StoreConformance implements Conformance {
  private static final int KEYS = 1_000;
  private static final int WRITES = 3_000;
  private static final int SYNCED_WRITES = 20;
  private static final long SEED = 11;

  @Override
  public void check(String adapter) {
    checkBytewise(adapter);
    check(adapter, new Settings(false, true), WRITES);
  }

  static void checkBytewise(String adapter) {
    check(adapter, Settings.PLAIN, WRITES);
    check(adapter, new Settings(true, false), SYNCED_WRITES);
  }

  private static void check(String adapter, Settings settings, int writes) {
    String name = adapter + ", " + settings;
    NavigableMap<Long, byte[]> model = new TreeMap<>();
    try (TemporaryFolder folder = TemporaryFolder.create()) {
      try (StoreSubject store = StoreSubject.named(adapter)) {
        store.open(folder.path(), settings);
        write(store, model, writes);
        compare(name, store, model);
        store.settle();
        compare(name + ", settled", store, model);
      }
      try (StoreSubject store = StoreSubject.named(adapter)) {
        store.open(folder.path(), settings);
        compare(name + ", opened again", store, model);
      }
    }
  }

  private static void write(StoreSubject store, NavigableMap<Long, byte[]> model, int writes) {
    SplittableRandom random = new SplittableRandom(SEED);
    for (int i = 0; i < writes; i++) {
      long number = random.nextInt(KEYS);
      switch (random.nextInt(4)) {
        case 0 -> {
          store.delete(Entries.key(number));
          model.remove(number);
        }
        case 1 -> {
          byte[][] keys = {Entries.key(number), Entries.key(number + 1)};
          byte[][] values = {Entries.value(i), Entries.value(i + 1)};
          store.putAll(keys, values);
          model.put(number, values[0]);
          model.put(number + 1, values[1]);
        }
        default -> {
          store.put(Entries.key(number), Entries.value(i));
          model.put(number, Entries.value(i));
        }
      }
    }
  }

  private static void compare(String name, StoreSubject store, NavigableMap<Long, byte[]> model) {
    byte[] target = new byte[Entries.VALUE_BYTES];
    List<byte[]> keys = new ArrayList<>();
    for (long number = 0; number <= KEYS; number++) {
      keys.add(Entries.key(number));
      int length = store.get(Entries.key(number), target);
      byte[] value = length < 0 ? null : Arrays.copyOf(target, length);
      require(name, "the value of " + number, model.get(number), value);
      int absent = store.get(Entries.absentKey(number, new byte[Entries.KEY_BYTES]), target);
      require(name, "a value beside " + number, null, absent < 0 ? null : target);
    }
    if (store.getAll(keys) != model.size()) {
      throw new AssertionError(name + ": all at once: expected " + model.size() + " values");
    }
    try (StoreSubject.Walk walk = store.walk()) {
      for (long from = 0; from <= KEYS; from += 97) {
        compareWalk(name + ": the walk from " + from, walk, from, model);
      }
    }
  }

  private static void compareWalk(
      String name, StoreSubject.Walk walk, long from, NavigableMap<Long, byte[]> model) {
    int limit = 100;
    List<byte[]> walked = new ArrayList<>();
    int count =
        walk.copy(
            Entries.key(from),
            limit,
            (key, value) -> {
              walked.add(key);
              walked.add(value);
            });
    List<Map.Entry<Long, byte[]>> expected =
        model.tailMap(from).entrySet().stream().limit(limit).toList();
    if (count != expected.size() || walked.size() != 2 * count) {
      throw new AssertionError(name + ": expected " + expected.size() + " entries, was " + count);
    }
    for (int i = 0; i < count; i++) {
      require(name, "key " + i, Entries.key(expected.get(i).getKey()), walked.get(2 * i));
      require(name, "value " + i, expected.get(i).getValue(), walked.get(2 * i + 1));
    }
    if (count > 0) {
      byte[] key = new byte[Entries.KEY_BYTES];
      byte[] value = new byte[Entries.VALUE_BYTES];
      walk.copyInto(Entries.key(from), limit, key, value);
      require(name, "the last key", walked.get(2 * count - 2), key);
      require(name, "the last value", walked.get(2 * count - 1), value);
    }
  }

  private static void require(
      String name, String rule, byte @Nullable [] expected, byte @Nullable [] actual) {
    if (!Arrays.equals(expected, actual)) {
      throw new AssertionError(
          name
              + ": "
              + rule
              + ": expected "
              + Arrays.toString(expected)
              + ", was "
              + Arrays.toString(actual));
    }
  }
}
