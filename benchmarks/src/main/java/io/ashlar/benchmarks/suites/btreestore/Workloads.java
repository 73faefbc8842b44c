package io.ashlar.benchmarks.suites.btreestore;

import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.testkit.random.KeyDistribution;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The workloads of the suite. */
public final class Workloads {
  private Workloads() {}

  /** Reads from memory, within one read transaction. */
  public static final class Reads extends Workload {
    @Override
    Map<String, Double> measure(String adapter, Path folder) throws IOException {
      try (Store store = filled(adapter, folder, false, Store.AMPLE_BYTES);
          Store.Reader reader = store.reader()) {
        return Map.of(
            "get", rate(1, 2, () -> get(reader, random(entries))),
            "scan",
                BATCH
                    * rate(
                        1,
                        1,
                        () -> expect(BATCH, reader.scan(key(random(entries - BATCH)), BATCH))),
            "seek-10", rate(1, 1, () -> expect(10, reader.scan(key(random(entries - 10)), 10))));
      }
    }
  }

  /** Gets with a cache for a tenth of the data. The file is in the operating system's cache. */
  public static final class SmallCache extends Workload {
    @Override
    Map<String, Double> measure(String adapter, Path folder) throws IOException {
      long cacheBytes = (long) entries * (Store.KEY_BYTES + Store.VALUE_BYTES) / 10;
      try (Store store = filled(adapter, folder, false, cacheBytes);
          Store.Reader reader = store.reader()) {
        return Map.of("get", rate(1, 3, () -> get(reader, random(entries))));
      }
    }
  }

  /**
   * Durable commits that overwrite one random key each, with the default memory. The measurement
   * counts commits instead of time, so that it spans six of our checkpoints on any disk.
   */
  public static final class Commits extends Workload {
    @Override
    Map<String, Double> measure(String adapter, Path folder) throws IOException {
      try (Store store = filled(adapter, folder, true, Store.DEFAULT_BYTES)) {
        Runnable commit = () -> put(store, random(entries), 1);
        double concurrent = rate(16, 6, commit);
        int commits = entries * 6 / 100;
        long slowestNanos = 0;
        long start = System.nanoTime();
        long last = start;
        for (int i = 0; i < commits; i++) {
          commit.run();
          long now = System.nanoTime();
          slowestNanos = Math.max(slowestNanos, now - last);
          last = now;
        }
        return Map.of(
            "16-threads",
            concurrent,
            "1-thread",
            commits * 1e9 / (double) (last - start),
            "slowest",
            slowestNanos / 1e6);
      }
    }
  }

  /** The files after 100 overwrites of a hundredth of the entries, while a snapshot is open. */
  public static final class OpenSnapshot extends Workload {
    @Override
    Map<String, Double> measure(String adapter, Path folder) throws IOException {
      int count = entries / 100;
      try (Store store = Store.open(adapter, folder, false, 64L << 20)) {
        put(store, 0, count);
        try (Store.Reader reader = store.reader()) {
          for (int i = 0; i < 100; i++) {
            put(store, 0, count);
          }
          get(reader, count - 1);
          double data = (double) count * (Store.KEY_BYTES + Store.VALUE_BYTES);
          return Map.of("file", bytes(folder, 1) / data, "with-log", bytes(folder, 2) / data);
        }
      }
    }

    private static long bytes(Path folder, int depth) throws IOException {
      try (Stream<Path> files = Files.walk(folder, depth)) {
        return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
      }
    }
  }

  /** One thread commits without fsync, while another reads a tenth of the entries in a loop. */
  public static final class Reports extends Workload {
    @Override
    Map<String, Double> measure(String adapter, Path folder) throws IOException {
      try (Store store = filled(adapter, folder, false, Store.AMPLE_BYTES)) {
        Runnable commit = () -> put(store, random(entries), 1);
        Runnable report =
            () -> {
              try (Store.Reader reader = store.reader()) {
                expect(entries / 10, reader.scan(key(random(entries / 2)), entries / 10));
              }
            };
        return Map.of("commits", rateBeside(report, commit), "reports", rateBeside(commit, report));
      }
    }

    private double rateBeside(Runnable background, Runnable measured) {
      AtomicBoolean isDone = new AtomicBoolean();
      CompletableFuture<Void> other =
          CompletableFuture.runAsync(
              () -> {
                while (!isDone.get()) {
                  background.run();
                }
              },
              task -> new Thread(task).start());
      try {
        return rate(1, 6, measured);
      } finally {
        isDone.set(true);
        other.join();
      }
    }
  }

  /**
   * YCSB C (reads), A (half updates) and E (scans of 1 to 100; 5 % inserts), with the default
   * memory and without fsync. A is measured for longer, so that it spans several checkpoints.
   */
  public static final class Ycsb extends Workload {
    @Override
    Map<String, Double> measure(String adapter, Path folder) throws IOException {
      KeyDistribution zipf = KeyDistribution.scrambledZipf(entries, 0.99);
      SeededRandom seeded = SeededRandom.of(13);
      int[] popular =
          IntStream.generate(() -> (int) zipf.next(seeded)).limit(entries / 4).toArray();
      AtomicInteger inserted = new AtomicInteger(entries);
      try (Store store = filled(adapter, folder, false, Store.DEFAULT_BYTES)) {
        Runnable read =
            () -> {
              try (Store.Reader reader = store.reader()) {
                get(reader, popular[random(popular.length)]);
              }
            };
        Runnable scan =
            () -> {
              try (Store.Reader reader = store.reader()) {
                expect(
                    1,
                    Integer.signum(
                        reader.scan(key(popular[random(popular.length)]), 1 + random(100))));
              }
            };
        Runnable update = () -> put(store, popular[random(popular.length)], 1);
        Runnable insert = () -> put(store, inserted.getAndIncrement(), 1);
        // The warm-ups are long, because the JIT compiler competes with both threads for a core.
        // A comes last: its many versions of hot keys would slow down the LSM store's scans.
        return Map.of(
            "c", rate(2, 10, 3, read),
            "e", rate(2, 10, 3, () -> (random(20) == 0 ? insert : scan).run()),
            "a", rate(2, 12, 8, () -> (random(2) == 0 ? update : read).run()));
      }
    }
  }

  /** One row by its primary key, and by a secondary index. */
  public static final class Queries extends Workload {
    @Override
    Map<String, Double> measure(String adapter, Path folder) throws IOException {
      fill(adapter, folder, target -> load(adapter, target));
      try (Rows rows = open(adapter, folder)) {
        for (int id = 0; id < entries; id += 16) { // Fills the cache.
          expect(id, rows.byId(id).id());
          expect(1, rows.byCustomer(id).size());
        }
        promoteCache();
        Runnable byId =
            () -> {
              int id = random(entries);
              expect(id, rows.byId(id).id());
            };
        Runnable byCustomer =
            () -> {
              int id = random(entries);
              expect(id, rows.byCustomer(customer(id)).get(0).id());
            };
        return Map.of("primary-key", rate(1, 3, byId), "secondary-index", rate(1, 3, byCustomer));
      }
    }

    private static Rows open(String adapter, Path folder) {
      Rows rows = Adapters.create(adapter, Rows.class);
      rows.open(folder);
      return rows;
    }

    /** Each customer has one row. */
    private long customer(int id) {
      return entries - 1L - id;
    }

    private void load(String adapter, Path folder) {
      try (Rows rows = open(adapter, folder)) {
        for (int from = 0; from < entries; from += BATCH) {
          rows.insert(
              IntStream.range(from, from + BATCH)
                  .mapToObj(id -> new Rows.Row(id, customer(id), id + "x".repeat(94)))
                  .toList());
        }
      }
    }
  }
}
