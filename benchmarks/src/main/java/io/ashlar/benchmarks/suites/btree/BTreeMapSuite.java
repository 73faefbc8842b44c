package io.ashlar.benchmarks.suites.btree;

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
import io.ashlar.benchmarks.harness.jmh.Versions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The cases for the sorted maps. */
public final class BTreeMapSuite {
  private static final String NAME = "btree-map";
  private static final String JDK = "JDK";

  /** The code is short, and a million puts have compiled it before the warm-up begins. */
  private static final Pace PACE =
      new Pace(Duration.ofSeconds(2), Duration.ofSeconds(2), Duration.ofSeconds(1));

  /**
   * An invocation fills a whole map in tens of milliseconds, so there are few invocations until it
   * is compiled.
   */
  private static final Pace FILLING =
      new Pace(Duration.ofSeconds(3), Duration.ofSeconds(3), Duration.ofSeconds(1));

  /** An invocation takes up to two seconds, and the second is as fast as the tenth. */
  private static final Pace FILLING_SLOWLY =
      new Pace(Duration.ofSeconds(1), Duration.ofSeconds(1), Duration.ofSeconds(1));

  private final List<Case> cases = new ArrayList<>();
  private final Contender ashlar;
  private final Contender compact;

  private BTreeMapSuite(Versions versions) {
    String version = versions.of(NAME, "ashlar", "ashlar-storage-btree");
    Subject ours = Subject.ours("ashlar", "Ashlar", version);
    ashlar = new Contender(ours, SortedMaps.Ashlar.class.getName(), "ashlar");
    compact = new Contender(ours, SortedMaps.AshlarCompact.class.getName(), "ashlar");
  }

  /** Returns the suite, with the versions on the class paths of its forks. */
  public static Suite suite(Versions versions) {
    BTreeMapSuite suite = new BTreeMapSuite(versions);
    suite.addOneThread();
    suite.addPointQuery();
    suite.addFootprints();
    return new Suite(
        NAME, "sorted maps of a million entries, in memory", suite.cases, "get", Set.of("treemap"));
  }

  private void addOneThread() {
    List<Contender> maps = List.of(ashlar, redBlackTree());
    List<Contender> indexes = List.of(ashlar, redBlackTree(), textbook(), hashIndex());
    timed("get", "get", "get of a present key in random order", PACE, indexes);
    timed(
        "insert-random", "insertRandom", "put of a new key in random order", FILLING_SLOWLY, maps);
    timed(
        "insert-sorted",
        "insertSorted",
        "put of a new key that is greater than all others",
        FILLING,
        maps);
    timed(
        "bulk-load",
        "load",
        "an entry of a sorted list that is loaded; a TreeMap puts each one",
        FILLING,
        maps);
    timed(
        "copy-sorted-map",
        "copy",
        "an entry of a sorted map that is copied; a TreeMap does not look at the keys",
        FILLING,
        maps);
    timed(
        "scan", "scan", "an entry of a scan of all values, without looking into them", PACE, maps);
    timed("scan-sum", "sum", "the same with the sum of the values", PACE, maps);
    timed(
        "range-100",
        "range",
        "a scan of 100 values from a random key, without looking into them",
        PACE,
        maps);
    timed("range-100-sum", "rangeSum", "the same with the sum of the values", PACE, indexes);
    timed("count-range", "count", "the size of a view of half the map", PACE, maps);
  }

  private void addPointQuery() {
    cases.add(
        new JmhCase(
            NAME,
            "point-query",
            "the value of a present key, against a search through all pairs; 1 thread",
            IndexBenchmark.class.getName() + ".get",
            IndexConformance.class.getName(),
            1,
            List.of("onebyone=false"),
            PACE,
            List.of(),
            List.of(ashlar, linearScan())));
  }

  private void addFootprints() {
    footprint(
        "bytes",
        "filled in random order, without key heads",
        List.of(compact, redBlackTree(), skipList(), textbook(), hashIndex()));
    footprint("bytes-heads", "filled in random order, with key heads", List.of(ashlar));
  }

  private static Contender redBlackTree() {
    return new Contender(
        Subject.peer("treemap", "TreeMap", JDK), SortedMaps.RedBlackTree.class.getName(), "");
  }

  private static Contender skipList() {
    return new Contender(
        Subject.peer("skiplist", "ConcurrentSkipListMap", JDK),
        SortedMaps.SkipList.class.getName(),
        "");
  }

  private static Contender linearScan() {
    return new Contender(
        Subject.peer("linear", "search through a Long[]", JDK),
        Classroom.LinearScan.class.getName(),
        "");
  }

  private static Contender hashIndex() {
    return new Contender(
        Subject.peer("hashmap", "HashMap as hash index", JDK),
        Classroom.HashIndex.class.getName(),
        "");
  }

  private static Contender textbook() {
    return new Contender(
        Subject.peer("textbook-btree", "textbook B-tree", "1972"),
        TextbookBTree.class.getName(),
        "");
  }

  private void timed(String name, String method, String title, Pace pace, List<Contender> maps) {
    cases.add(
        new JmhCase(
            NAME,
            name,
            title + "; 1 thread",
            IndexBenchmark.class.getName() + "." + method,
            IndexConformance.class.getName(),
            1,
            List.of(),
            pace,
            List.of(),
            maps));
  }

  private void footprint(String name, String what, List<Contender> maps) {
    cases.add(
        counted(
            name,
            "memory of a map without its keys and values: " + what,
            IndexFootprint.class,
            IndexConformance.class,
            maps));
  }

  private static Case counted(
      String name,
      String title,
      Class<? extends Counting> counting,
      Class<? extends Conformance> conformance,
      List<Contender> maps) {
    return new CountCase(
        NAME,
        name,
        title,
        counting.getName(),
        conformance.getName(),
        "footprint",
        List.of("-Djol.magicFieldOffset=true"),
        List.of(Metric.lowerIsBetter(IndexFootprint.PER_ENTRY, "B").asExact()),
        maps);
  }
}
