package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.jmh.Contender;
import io.ashlar.benchmarks.harness.jmh.CountCase;
import io.ashlar.benchmarks.harness.jmh.JmhCase;
import io.ashlar.benchmarks.harness.jmh.Pace;
import io.ashlar.benchmarks.harness.jmh.ScheduledCase;
import io.ashlar.benchmarks.harness.jmh.Versions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The cases for the log-structured store. */
public final class LsmSuite {
  private static final String NAME = "lsm";

  /** All entries have been scanned before the warm-up begins. */
  private static final Pace READING =
      new Pace(Duration.ofMillis(1500), Duration.ofMillis(1500), Duration.ofSeconds(1));

  /** One invocation of some seconds that does not count, and one that does. */
  private static final Pace FILLING =
      new Pace(Duration.ofMillis(500), Duration.ofMillis(500), Duration.ofMillis(500));

  /** LMDB for Java writes the addresses of its pages into buffers of the JDK. */
  public static final List<String> LMDB_FLAGS =
      List.of(
          "--add-opens=java.base/java.nio=ALL-UNNAMED",
          "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED");

  /** The processors for which LMDB for Java has a native library. */
  private static final Set<String> LMDB_PROCESSORS = Set.of("amd64", "x86_64", "aarch64");

  private final List<Case> cases = new ArrayList<>();
  private final List<Contender> stores;

  /** The stores and LMDB. */
  private final List<Contender> scanned;

  private LsmSuite(Versions versions) {
    stores =
        List.of(
            new Contender(
                Subject.ours("ashlar", "Ashlar", versions.of(NAME, "ashlar", "ashlar-storage-lsm")),
                AshlarStore.class.getName(),
                "ashlar"),
            new Contender(
                Subject.peer("rocksdb", "RocksDB", versions.of(NAME, "rocksdb", "rocksdbjni")),
                RocksDbStore.class.getName(),
                "rocksdb"));
    scanned = new ArrayList<>(stores);
    scanned.add(
        new Contender(
                Subject.peer("lmdb", "LMDB", versions.of(NAME, "lmdb", "lmdbjava")),
                LmdbStore.class.getName(),
                "lmdb",
                missingForLmdb(System.getProperty("os.arch")))
            .withFlags(LMDB_FLAGS));
  }

  /** Returns why LMDB cannot run on a processor, if it cannot. */
  public static Optional<String> missingForLmdb(String processor) {
    return LMDB_PROCESSORS.contains(processor)
        ? Optional.empty()
        : Optional.of("LMDB for Java has no native library for " + processor);
  }

  /** Returns the suite, with the versions on the class paths of its forks. */
  public static Suite suite(Versions versions) {
    LsmSuite suite = new LsmSuite(versions);
    suite.addReads();
    suite.addWrites();
    suite.addCounts();
    return new Suite(
        NAME, "log-structured stores of a million entries", suite.cases, "get", Set.of("rocksdb"));
  }

  private void addReads() {
    read("get", "get", "the value of a present key, into an array", 1);
    read("get-2-threads", "get", "the value of a present key, into an array", 2);
    read("get-absent", "getAbsent", "get of an absent key between present ones", 1);
    timed(
        "seek-past-deleted",
        StoreReadBenchmark.class.getName() + ".seekPastDeleted",
        "the first entry of a new iterator after 100,000 keys that were deleted one by one",
        1,
        List.of("deleted=100000"),
        READING,
        StoreConformance.class,
        stores);
    read("get-100", "getAll", "one of a hundred values that are read at once", 1);
    scan("scan", "scan", "an entry of a full scan, key and value in new arrays", List.of());
    read("scan-into", "scanInto", "an entry of a full scan, copied into the same arrays", 1);
    scan(
        "seek-10",
        "seek",
        "a seek and the ten entries after it, in new arrays; each fork loads its own store",
        List.of("ownLoad=true"));
    // RocksDB flushes and compacts in threads that it attaches to the JVM for each comparison.
    List<String> ownOrder = List.of("ownOrder=true", "keys=50000");
    String inOwnOrder = ", 50,000 keys with a comparator written in Java";
    read("own-order-get", "get", "the value of a present key" + inOwnOrder, 1, ownOrder);
    read("own-order-scan", "scan", "an entry of a full scan" + inOwnOrder, 1, ownOrder);
  }

  private void addWrites() {
    write("fill-random", "fillRandom", "put of a random one of a million keys, with compactions");
    write("fill-sorted", "fillSorted", "put of a key that is greater than all others");
    write(
        "fill-batches",
        "fillBatches",
        "put of a random one of a million keys, in a batch of a hundred");
    List<Contender> all = new ArrayList<>(stores);
    all.add(
        new Contender(
            Subject.limit("raw-log", "append to a file and force it", "JDK"),
            RawLog.class.getName(),
            ""));
    sync("put-sync", 1, PutConformance.class, all);
    sync("put-sync-16-threads", 16, StoreConformance.class, stores);
  }

  private void read(String name, String method, String title, int threads) {
    read(name, method, title, threads, List.of());
  }

  private void read(
      String name, String method, String title, int threads, List<String> parameters) {
    timed(
        name,
        StoreReadBenchmark.class.getName() + "." + method,
        title + ", all cached",
        threads,
        parameters,
        READING,
        StoreConformance.class,
        stores);
  }

  private void scan(String name, String method, String title, List<String> parameters) {
    timed(
        name,
        StoreReadBenchmark.class.getName() + "." + method,
        title + ", all cached",
        1,
        parameters,
        READING,
        BytewiseConformance.class,
        scanned);
  }

  private void write(String name, String method, String title) {
    timed(
        name,
        StoreWriteBenchmark.class.getName() + "." + method,
        title + ", handed to the operating system",
        1,
        List.of("sync=false"),
        FILLING,
        StoreConformance.class,
        stores);
  }

  private void sync(
      String name, int threads, Class<? extends Conformance> conformance, List<Contender> logs) {
    timed(
        name,
        StoreWriteBenchmark.class.getName() + ".put",
        "put of a random one of a million keys, forced to disk",
        threads,
        List.of("sync=true"),
        READING,
        conformance,
        logs);
  }

  private void timed(
      String name,
      String benchmark,
      String title,
      int threads,
      List<String> parameters,
      Pace pace,
      Class<? extends Conformance> conformance,
      List<Contender> contenders) {
    cases.add(
        new JmhCase(
            NAME,
            name,
            title + (threads == 1 ? "; 1 thread" : "; " + threads + " threads"),
            benchmark,
            conformance.getName(),
            threads,
            parameters,
            pace,
            List.of(),
            contenders));
  }

  private void addCounts() {
    List<Contender> two = stores.subList(0, 2);
    List<Metric> workloads = new ArrayList<>();
    workloads.add(Metric.lowerIsBetter(Workloads.MEAN, "ns/op"));
    workloads.add(Metric.lowerIsBetter(Workloads.READ_P99, "ns"));
    for (String shape : Workloads.SHAPES.keySet()) {
      workloads.add(Metric.lowerIsBetter(shape, "ns/op"));
    }
    count("ycsb", "the workloads A to F of YCSB, 2 threads", Workloads.class, workloads, two);
    count(
        "ycsb-a",
        "YCSB A: half reads and half updates of a million keys by Zipf 0.99, for 6 s after 6 s of warm-up; 2 threads",
        Workloads.UpdateHeavy.class,
        List.of(Metric.lowerIsBetter(Workloads.UpdateHeavy.TIME, "ns/op")),
        two);
    count(
        "sustained",
        "ten minutes of random reads and writes, with data eight times the store's memory; 2 threads in a closed loop",
        SustainedLoad.class,
        List.of(
            Metric.higherIsBetter(SustainedLoad.RATE, "ops/s"),
            Metric.lowerIsBetter(SustainedLoad.P999, "us"),
            Metric.lowerIsBetter(SustainedLoad.SLOWEST, "ms")),
        two);
    cases.add(
        counted(
            "put-sync-paired",
            "put of a random one of a million keys, forced to disk, in turns with a plain file;"
                + " 1 thread",
            ForcedPuts.class,
            PutConformance.class,
            List.of(Metric.lowerIsBetter(ForcedPuts.TIMES_PLAIN, "x")),
            two));
    cases.add(
        new ScheduledCase(
            counted(
                "put-latency",
                "put of any of a million keys from when it was due, 15 s at 70 % of what the slower"
                    + " store can bear; 1 thread",
                PutLatency.class,
                PutConformance.class,
                List.of(
                    Metric.lowerIsBetter(PutLatency.P999, "us"),
                    Metric.lowerIsBetter(PutLatency.MEDIAN, "us")),
                two),
            0.7));
    count(
        "put-allocation",
        "put of a random one of a million keys, without flushes; 1 thread",
        PutAllocation.class,
        List.of(Metric.lowerIsBetter(PutAllocation.ALLOCATION, "B/op").asExact()),
        two);

    List<Metric> amplification =
        List.of(
            Metric.lowerIsBetter(Amplification.WRITE, "x").asExact(),
            Metric.lowerIsBetter(Amplification.SPACE, "x").asExact(),
            Metric.lowerIsBetter(Amplification.ABSENT, "ns/op"));
    String written = ", 3 million writes to a million random keys, ";
    count(
        "amplification",
        "leveled" + written + "as fast as possible, then idle",
        Amplification.class,
        amplification,
        two);
    count(
        "amplification-unhurried",
        "leveled" + written + "waiting for compactions",
        UnhurriedAmplification.class,
        amplification,
        two);
  }

  private void count(
      String name,
      String title,
      Class<? extends Counting> counting,
      List<Metric> metrics,
      List<Contender> contenders) {
    cases.add(counted(name, title, counting, StoreConformance.class, metrics, contenders));
  }

  private static CountCase counted(
      String name,
      String title,
      Class<? extends Counting> counting,
      Class<? extends Conformance> conformance,
      List<Metric> metrics,
      List<Contender> contenders) {
    return new CountCase(
        NAME,
        name,
        title,
        counting.getName(),
        conformance.getName(),
        "fork",
        List.of(),
        metrics,
        contenders);
  }
}
