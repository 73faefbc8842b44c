package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.benchmarks.suites.lsm.StoreSubject.Settings;
import io.ashlar.testkit.random.KeyDistribution;
import io.ashlar.testkit.random.SeededRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Histogram;

/**
 * Runs the six workloads one after another on the same store, with two threads in a closed loop:
 * one second that does not count and one that does. Afterwards, workload B runs again with a clock
 * around each read, for the 99th percentile. The other runs do not read the clock between
 * operations.
 */
public final class Workloads implements Counting {
  static final String MEAN = "geometric-mean";
  static final String READ_P99 = "read-p99";

  static final Map<String, WorkloadShape> SHAPES = shapes();
  private static final int THREADS = 2;
  private static final long PHASE = TimeUnit.SECONDS.toNanos(1);
  private static final int DRAWN = 1 << 20;
  private static final double ZIPF = 0.99;
  private static final int MAX_SCAN = 100;
  private static final int OPERATIONS_PER_LOOK = 64;

  private final long phase;
  private final int[] popular = new int[DRAWN];
  private final int[] ranks = new int[DRAWN];
  private final AtomicInteger keys = new AtomicInteger(Entries.KEYS);

  /** Creates a count. The child calls it by name. */
  public Workloads() {
    this(PHASE);
  }

  Workloads(long phase) {
    this.phase = phase;
    SeededRandom random = SeededRandom.of(13);
    KeyDistribution anywhere = KeyDistribution.scrambledZipf(Entries.KEYS, ZIPF);
    KeyDistribution fromTheTop = KeyDistribution.zipf(Entries.KEYS, ZIPF);
    for (int i = 0; i < DRAWN; i++) {
      popular[i] = (int) anywhere.next(random);
      ranks[i] = (int) fromTheTop.next(random);
    }
  }

  private static Map<String, WorkloadShape> shapes() {
    Map<String, WorkloadShape> shapes = new LinkedHashMap<>();
    shapes.put("a", WorkloadShape.A);
    shapes.put("b", WorkloadShape.B);
    shapes.put("c", WorkloadShape.C);
    shapes.put("d", WorkloadShape.D);
    shapes.put("e", WorkloadShape.E);
    shapes.put("f", WorkloadShape.F);
    return shapes;
  }

  @Override
  public Map<String, Double> count(String adapter) {
    Map<String, Double> times = new LinkedHashMap<>();
    try (TemporaryFolder folder = TemporaryFolder.create();
        StoreSubject store =
            FilledStores.open(adapter, Settings.PLAIN, Entries.KEYS, folder.path())) {
      double logarithms = 0;
      for (Map.Entry<String, WorkloadShape> shape : SHAPES.entrySet()) {
        run(store, shape.getValue(), false);
        double time = run(store, shape.getValue(), false).nanosPerOperation();
        times.put(shape.getKey(), time);
        logarithms += Math.log(time);
      }
      times.put(MEAN, Math.exp(logarithms / SHAPES.size()));
      times.put(
          READ_P99, (double) run(store, WorkloadShape.B, true).reads().getValueAtPercentile(99));
    }
    return times;
  }

  /**
   * Workload A alone, in its steady state. During the first seconds of a process, the JIT compiler
   * takes much of a core, and few compactions have run.
   */
  public static final class UpdateHeavy implements Counting {
    static final String TIME = "time";

    private final Workloads workloads;

    /** Creates a count. The child calls it by name. */
    public UpdateHeavy() {
      this(TimeUnit.SECONDS.toNanos(6));
    }

    UpdateHeavy(long phase) {
      workloads = new Workloads(phase);
    }

    @Override
    public Map<String, Double> count(String adapter) {
      try (TemporaryFolder folder = TemporaryFolder.create();
          StoreSubject store =
              FilledStores.open(adapter, Settings.PLAIN, Entries.KEYS, folder.path())) {
        workloads.run(store, WorkloadShape.A, false);
        return Map.of(TIME, workloads.run(store, WorkloadShape.A, false).nanosPerOperation());
      }
    }
  }

  /** The work of one thread or of all threads. */
  private record Work(long operations, long nanos, Histogram reads) {
    double nanosPerOperation() {
      return (double) nanos / operations;
    }

    Work plus(Work other) {
      reads.add(other.reads);
      return new Work(operations + other.operations, nanos + other.nanos, reads);
    }
  }

  private Work run(StoreSubject store, WorkloadShape shape, boolean timed) {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      CompletableFuture<Work> first =
          CompletableFuture.supplyAsync(() -> new Client(store, shape, 0).run(timed), threads);
      CompletableFuture<Work> second =
          CompletableFuture.supplyAsync(() -> new Client(store, shape, 1).run(timed), threads);
      return first.join().plus(second.join());
    } finally {
      threads.shutdown();
    }
  }

  /** One thread of a workload. */
  private final class Client {
    private final StoreSubject store;
    private final WorkloadShape shape;
    private final SplittableRandom random;
    private final byte[] key = new byte[Entries.KEY_BYTES];
    private final byte[] target = new byte[Entries.VALUE_BYTES];
    private final Histogram reads = new Histogram(3);
    private int turn;

    Client(StoreSubject store, WorkloadShape shape, int number) {
      this.store = store;
      this.shape = shape;
      random = new SplittableRandom(number);
      turn = number * (DRAWN / THREADS);
    }

    Work run(boolean timed) {
      long start = System.nanoTime();
      long operations = 0;
      long now = start;
      while (now - start < phase) {
        for (int i = 0; i < OPERATIONS_PER_LOOK; i++) {
          operate(timed);
        }
        operations += OPERATIONS_PER_LOOK;
        now = System.nanoTime();
      }
      return new Work(operations, now - start, reads);
    }

    private void operate(boolean timed) {
      int kind = random.nextInt(100);
      if ((kind -= shape.updates()) < 0) {
        store.put(present(), Entries.value(turn));
      } else if ((kind -= shape.inserts()) < 0) {
        store.put(Entries.key(keys.getAndIncrement(), key), Entries.value(turn));
      } else if ((kind -= shape.scans()) < 0) {
        scan(1 + random.nextInt(MAX_SCAN));
      } else if ((kind -= shape.changes()) < 0) {
        store.get(present(), target);
        store.put(key, target);
      } else if (timed) {
        long start = System.nanoTime();
        read();
        reads.recordValue(System.nanoTime() - start);
      } else {
        read();
      }
    }

    /**
     * Reads a key. In workload D it may be absent, because the other thread may not have inserted
     * it yet.
     */
    private void read() {
      if (store.get(present(), target) != target.length && !shape.latest()) {
        throw new IllegalStateException("a value is gone");
      }
    }

    private void scan(int length) {
      try (StoreSubject.Walk walk = store.walk()) {
        walk.copyInto(present(), length, key, target);
      }
    }

    private byte[] present() {
      int next = turn++ & (DRAWN - 1);
      return Entries.key(shape.latest() ? keys.get() - 1 - ranks[next] : popular[next], key);
    }
  }
}
