package io.ashlar.benchmarks.suites.cache;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.jmh.Contender;
import io.ashlar.benchmarks.harness.jmh.CountCase;
import io.ashlar.benchmarks.harness.jmh.JmhCase;
import io.ashlar.benchmarks.harness.jmh.Share;
import io.ashlar.benchmarks.harness.jmh.Versions;
import io.ashlar.benchmarks.harness.redis.WithRedis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The cases for the cache. */
public final class CacheSuite {
  private static final String NAME = "cache";

  /** Hits in Caffeine became ten times faster after 2.5 s, when they were compiled. */
  private static final Duration HIT_WARM_UP = Duration.ofSeconds(5);

  /**
   * Longer than for hits, because there is more code, some of which runs rarely and is compiled
   * later.
   */
  private static final Duration EVICTION_WARM_UP = Duration.ofSeconds(8);

  private static final Share HIT_RATIO =
      new Share(Metric.higherIsBetter("hit-ratio", "%"), "hits", "misses");

  private final Versions versions;
  private final List<Case> cases = new ArrayList<>();

  private CacheSuite(Versions versions) {
    this.versions = versions;
  }

  /** Returns the suite, with the versions on the class paths of its forks. */
  public static Suite suite(Versions versions) {
    CacheSuite suite = new CacheSuite(versions);
    suite.addHits();
    suite.addHitsThatSetATime();
    suite.addTwoLevels();
    suite.addWrites();
    suite.addSimulator();
    suite.addFailures();
    suite.addEqualHashes();
    suite.addFootprints();
    return new Suite(
        NAME,
        "a bounded cache, as a concurrent map that evicts",
        suite.cases,
        "get-hit",
        Set.of("caffeine-default"));
  }

  private void addHits() {
    hits(
        "get-hit",
        "get of a present key: full cache, capacity 20,000, asked only for keys it holds, Zipf"
            + " 0.99, equal but not identical (Guava holds 1.4 % less than its capacity;"
            + " ConcurrentHashMap is no cache)",
        List.of(),
        List.of(
            ours(AshlarCaches.Plain.class),
            direct(CaffeineCaches.Direct.class),
            byDefault(CaffeineCaches.Default.class),
            cache2k(),
            guava(),
            linkedHashMap(),
            concurrentHashMap()));
    hits(
        "get-hit-1m",
        "get of a present key: full cache, capacity 1,000,000, asked only for keys it holds, Zipf"
            + " 0.99, a million requests before the same ones come again",
        List.of("entries=1000000", "drawn=" + (1 << 20)),
        List.of(
            ours(AshlarCaches.Plain.class),
            direct(CaffeineCaches.Direct.class),
            byDefault(CaffeineCaches.Default.class),
            cache2k()));
  }

  private void addHitsThatSetATime() {
    hits(
        "get-hit-access",
        "the same with 20,000 entries that expire an hour after their last access",
        List.of(),
        List.of(
            ours(AshlarCaches.AfterAccess.class),
            direct(CaffeineCaches.DirectAfterAccess.class),
            byDefault(CaffeineCaches.DefaultAfterAccess.class)));
    hits(
        "get-hit-access-coarse",
        "the same with a clock that is updated every millisecond; Caffeine with such a clock and"
            + " with its own",
        List.of(),
        List.of(
            ours(AshlarCaches.AfterAccessCoarse.class),
            direct(CaffeineCaches.DirectAfterAccess.class),
            byDefault(CaffeineCaches.DefaultAfterAccess.class),
            caffeine(
                "-direct-coarse",
                "executor(Runnable::run), coarse clock",
                CaffeineCaches.DirectAfterAccessCoarse.class),
            caffeine(
                "-default-coarse",
                "default executor, coarse clock",
                CaffeineCaches.DefaultAfterAccessCoarse.class)));
  }

  private void addTwoLevels() {
    String lettuce = versions.of(NAME, "redis", "lettuce-core");
    cases.add(
        new WithRedis(
            new JmhCase(
                NAME,
                "two-levels",
                "get of a value in a Redis server on this machine with a local copy, compared with a GET with"
                    + " Lettuce each time: 2,000 keys, Zipf 0.99; 1 thread",
                CacheBenchmark.class.getName() + ".getHit",
                CacheConformance.Unbounded.class.getName(),
                1,
                List.of("entries=2000", "drawn=8192"),
                HIT_WARM_UP,
                List.of(),
                List.of(
                    new Contender(
                        Subject.ours(
                            "ashlar", "Ashlar", versions.of(NAME, "redis", "ashlar-cache")),
                        RedisCaches.TwoLevels.class.getName(),
                        "redis"),
                    new Contender(
                        Subject.peer("redis-get", "GET by Lettuce", lettuce),
                        RedisCaches.Asked.class.getName(),
                        "redis")))));
  }

  private void addWrites() {
    List<Contender> caches =
        List.of(
            ours(AshlarCaches.Plain.class),
            direct(CaffeineCaches.Direct.class),
            byDefault(CaffeineCaches.Default.class),
            cache2k(),
            guava(),
            linkedHashMap());
    List<Contender> best = caches.subList(0, 4);
    writes(
        "read-put-on-miss",
        "readPutOnMiss",
        List.of(HIT_RATIO),
        "get, and put on a miss: 200,000 keys by Zipf 0.9, full cache, capacity 20,000",
        best);
    writes(
        "get-miss-load",
        "getMissLoad",
        List.of(),
        "get of a new key in random order: full cache, capacity 20,000: load, store, evict;"
            + " allocation includes the key's box of 24 B",
        best);
    writes(
        "put-evict",
        "putEvict",
        List.of(),
        "put of a new key in random order: full cache, capacity 20,000; allocation includes the"
            + " key's box of 24 B",
        caches);
    writes(
        "put-update",
        "putUpdate",
        List.of(),
        "put of a present key: full cache, capacity 20,000, Zipf 0.99",
        best);
  }

  private void addSimulator() {
    simulator("simulator", "the default policy", SimulatedPolicy.ByDefault.class);
    simulator("simulator-lru", "LRU", SimulatedPolicy.OfLru.class);
  }

  private void simulator(String name, String policy, Class<? extends SimulatedPolicy> adapter) {
    cases.add(
        new JmhCase(
            NAME,
            name,
            "a request of a trace in the simulator under "
                + policy
                + ": 200,000 keys by Zipf 0.9, full cache, capacity 20,000; 1 thread",
            CacheBenchmark.class.getName() + ".simulate",
            SimulatedPolicy.Check.class.getName(),
            1,
            List.of(),
            EVICTION_WARM_UP,
            List.of(),
            List.of(ours(adapter))));
  }

  private void addFailures() {
    counted(
        "failing-load",
        "64 threads request one key whose load fails after 100 ms: the time until all know it, and"
            + " the number of loads",
        FailingLoad.class,
        List.of(
            Metric.lowerIsBetter(FailingLoad.ALL_DONE, "ms"),
            Metric.lowerIsBetter(FailingLoad.LOADS, "loads")),
        List.of(
            ours(AshlarCaches.Plain.class),
            direct(CaffeineCaches.Direct.class),
            cache2k(),
            guava()));
  }

  private void addEqualHashes() {
    equalHashes("longs", "two ints packed into a Long", EqualHashes.Longs.class);
    equalHashes("entries", "Map.entry(x, y)", EqualHashes.Entries.class);
    equalHashes("sets", "Set.of(x, y)", EqualHashes.Sets.class);
  }

  private void equalHashes(String name, String keys, Class<? extends Counting> counting) {
    cases.add(
        new CountCase(
            NAME,
            "equal-hashes-" + name,
            "a million keys that share 2,000 hash codes or fewer, all kept: " + keys,
            counting.getName(),
            EqualHashes.Check.class.getName(),
            "fork",
            List.of(),
            List.of(
                Metric.lowerIsBetter(EqualHashes.PUT, "ns"),
                Metric.lowerIsBetter(EqualHashes.GET, "ns")),
            List.of(
                ours(EqualHashes.OurCache.class),
                new Contender(
                    Subject.peer("concurrenthashmap", "ConcurrentHashMap", "JDK"),
                    EqualHashes.JdkMap.class.getName(),
                    ""))));
  }

  private void addFootprints() {
    footprint(
        "footprint",
        "full with 100,000 entries, and empty",
        List.of(
            ours(AshlarCaches.Plain.class),
            direct(CaffeineCaches.Direct.class),
            guava(),
            linkedHashMap()));
    footprint(
        "footprint-ttl",
        "full with 100,000 entries that expire after an hour, and empty",
        List.of(ours(AshlarCaches.AfterWrite.class), direct(CaffeineCaches.AfterWrite.class)));
    footprint(
        "footprint-ttl-per-entry",
        "full with 100,000 entries with individual times to live, and empty",
        List.of(ours(AshlarCaches.PerEntry.class), direct(CaffeineCaches.PerEntry.class)));
    footprint(
        "footprint-weights",
        "full with 100,000 entries that have weights, and empty",
        List.of(ours(AshlarCaches.Weighed.class), direct(CaffeineCaches.Weighed.class)));
    weighed(
        "footprint-100",
        "memory of a cache of 100 entries as a whole, with the box that is an entry's key and"
            + " value",
        CacheFootprint.Small.class,
        List.of(Metric.lowerIsBetter(CacheFootprint.Small.TOTAL, "B").asExact()),
        List.of(ours(AshlarCaches.Plain.class), direct(CaffeineCaches.Direct.class), guava()));
  }

  private Contender ours(Class<?> adapter) {
    return new Contender(
        Subject.ours("ashlar", "Ashlar", versions.of(NAME, "ashlar", "ashlar-cache")),
        adapter.getName(),
        "ashlar");
  }

  private Contender direct(Class<? extends CacheSubject> adapter) {
    return caffeine("-direct", "executor(Runnable::run)", adapter);
  }

  private Contender byDefault(Class<? extends CacheSubject> adapter) {
    return caffeine("-default", "default executor", adapter);
  }

  private Contender caffeine(String suffix, String title, Class<? extends CacheSubject> adapter) {
    String version = versions.of(NAME, "caffeine", "caffeine");
    return new Contender(
        Subject.peer("caffeine" + suffix, "Caffeine, " + title, version),
        adapter.getName(),
        "caffeine");
  }

  private Contender cache2k() {
    return new Contender(
        Subject.peer("cache2k", "cache2k", versions.of(NAME, "cache2k", "cache2k-core")),
        Cache2kCache.class.getName(),
        "cache2k");
  }

  private Contender guava() {
    return new Contender(
        Subject.peer("guava", "Guava, concurrencyLevel(16)", versions.of(NAME, "guava", "guava")),
        GuavaCache.class.getName(),
        "guava");
  }

  private static Contender linkedHashMap() {
    return new Contender(
        Subject.peer("linkedhashmap", "synchronized LinkedHashMap", "JDK"),
        LinkedHashMapCache.class.getName(),
        "");
  }

  private static Contender concurrentHashMap() {
    return new Contender(
        Subject.limit("concurrenthashmap", "ConcurrentHashMap, which keeps everything", "JDK"),
        ConcurrentHashMapCache.class.getName(),
        "");
  }

  private void hits(
      String name, String title, List<String> parameters, List<Contender> contenders) {
    timed(
        name,
        "getHit",
        CacheConformance.Unbounded.class,
        HIT_WARM_UP,
        parameters,
        List.of(),
        title,
        contenders);
  }

  private void writes(
      String name, String method, List<Share> shares, String title, List<Contender> contenders) {
    timed(
        name,
        method,
        CacheConformance.class,
        EVICTION_WARM_UP,
        List.of(),
        shares,
        title,
        contenders);
  }

  private void timed(
      String name,
      String method,
      Class<? extends Conformance> conformance,
      Duration leastWarmUp,
      List<String> parameters,
      List<Share> shares,
      String title,
      List<Contender> contenders) {
    for (int threads = 1; threads <= 2; threads++) {
      cases.add(
          new JmhCase(
              NAME,
              threads == 1 ? name : name + "-" + threads + "-threads",
              title + (threads == 1 ? "; 1 thread" : "; " + threads + " threads"),
              CacheBenchmark.class.getName() + "." + method,
              conformance.getName(),
              threads,
              parameters,
              leastWarmUp,
              shares,
              contenders));
    }
  }

  /**
   * Adds a case with only those caches that own every object they reach. Caffeine's default
   * executor belongs to the JVM.
   */
  private void footprint(String name, String what, List<Contender> contenders) {
    weighed(
        name,
        "memory of a cache without its keys and values: " + what,
        CacheFootprint.class,
        List.of(
            Metric.lowerIsBetter(CacheFootprint.PER_ENTRY, "B").asExact(),
            Metric.lowerIsBetter(CacheFootprint.EMPTY, "B").asExact()),
        contenders);
  }

  private void weighed(
      String name,
      String title,
      Class<? extends Counting> counting,
      List<Metric> metrics,
      List<Contender> contenders) {
    cases.add(
        new CountCase(
            NAME,
            name,
            title,
            counting.getName(),
            CacheConformance.class.getName(),
            "footprint",
            List.of("-Djol.magicFieldOffset=true"),
            metrics,
            contenders));
  }

  private void counted(
      String name,
      String title,
      Class<? extends Counting> counting,
      List<Metric> metrics,
      List<Contender> contenders) {
    cases.add(
        new CountCase(
            NAME,
            name,
            title,
            counting.getName(),
            CacheConformance.class.getName(),
            "fork",
            List.of(),
            metrics,
            contenders));
  }
}
