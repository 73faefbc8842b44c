package io.ashlar.storage.lsm;

import io.ashlar.storage.log.Timing;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a store's {@link LsmStats} as Micrometer meters, each with the tag {@code name} and the
 * value of {@link LsmStore#name}.
 *
 * <table>
 *   <caption>Meters</caption>
 *   <tr><th>name</th><th>additional tag</th><th>meaning</th></tr>
 *   <tr><td>{@code ashlar.lsm.memory}</td>
 *       <td>{@code part=memtables|index|iterators|cache}</td><td>bytes of memory, whose sum is
 *       limited by {@link LsmOptionsBuilder#memoryBytes}</td></tr>
 *   <tr><td>{@code ashlar.lsm.tables}</td><td></td><td>bytes of tables on disk</td></tr>
 *   <tr><td>{@code ashlar.lsm.dead}</td><td></td><td>estimated bytes of tables that are
 *       overwritten, deleted or expired</td></tr>
 *   <tr><td>{@code ashlar.lsm.level}</td><td>{@code level=0...}</td><td>bytes of tables in a
 *       level</td></tr>
 *   <tr><td>{@code ashlar.lsm.amplification}</td><td>{@code of=write|read|space}</td><td>see {@link
 *       LsmStats}</td></tr>
 *   <tr><td>{@code ashlar.lsm.debt}</td><td></td><td>bytes waiting to be compacted</td></tr>
 *   <tr><td>{@code ashlar.lsm.background}</td><td></td><td>tasks that flush or compact</td></tr>
 *   <tr><td>{@code ashlar.lsm.written}</td><td>{@code to=store|tables}</td><td>bytes written by
 *       users, and by flushes and compactions</td></tr>
 *   <tr><td>{@code ashlar.lsm.compaction}</td><td>{@code reason=flush|level_size|...}</td>
 *       <td>bytes written to tables, by {@linkplain LsmStats#tableBytesByReason reason}</td></tr>
 *   <tr><td>{@code ashlar.lsm.cache}</td><td>{@code result=hit|miss}</td><td>block
 *       requests</td></tr>
 *   <tr><td>{@code ashlar.lsm.filter}</td><td>{@code result=spared|in_vain}</td><td>tables that
 *       filters excluded from lookups, and tables searched that did not contain the key</td></tr>
 *   <tr><td>{@code ashlar.lsm.delayed}</td><td></td><td>writes that had to wait for background
 *       work</td></tr>
 *   <tr><td>{@code ashlar.lsm.delay}</td><td></td><td>total time they waited</td></tr>
 *   <tr><td>{@code ashlar.lsm.flush.duration}, {@code ashlar.lsm.compaction.duration}, {@code
 *       ashlar.lsm.fsync.duration}</td><td></td><td>the count and total time of flushes,
 *       compactions and the log's fsyncs</td></tr>
 *   <tr><td>{@code ashlar.lsm.corrupted}</td><td></td><td>corrupted tables found by
 *       compactions</td></tr>
 *   <tr><td>{@code ashlar.lsm.writable}</td><td></td><td>1, or 0 after an error that made the store
 *       read-only</td></tr>
 * </table>
 *
 * <p>The registry does not prevent the store from being garbage-collected. Closing the store
 * removes its meters. Requires {@code io.micrometer:micrometer-core}, which is not a transitive
 * dependency of this module.
 */
public final class LsmMetrics implements MeterBinder {
  /** The description of each meter, by name. */
  private static final Map<String, String> DESCRIPTIONS =
      Map.ofEntries(
          Map.entry("memory", "Memory that the store takes"),
          Map.entry("tables", "Size of all tables on disk"),
          Map.entry(
              "dead", "Estimated size of the overwritten, deleted and expired data in tables"),
          Map.entry("compaction", "Written by flushes and compactions, by their reason"),
          Map.entry("level", "Size of the tables of a level"),
          Map.entry("amplification", "Write, read and estimated space amplification"),
          Map.entry("debt", "What waits to be compacted"),
          Map.entry("background", "Tasks that flush and compact"),
          Map.entry("corrupted", "Tables in which compactions found corruption"),
          Map.entry("writable", "0 if the store can only be read, as after an error"),
          Map.entry("written", "Written by users, and by flushes and compactions"),
          Map.entry("cache", "Blocks requested"),
          Map.entry("filter", "Tables that lookups did not search, or searched in vain"),
          Map.entry("flush.duration", "Flushes of memtables"),
          Map.entry("compaction.duration", "Compactions"),
          Map.entry("fsync.duration", "Fsyncs of the log"),
          Map.entry("delayed", "Writes that had to wait for background work"),
          Map.entry("delay", "How long writes waited in all"));

  private final LsmStore store;
  private final Tags tags;

  /**
   * Creates the meters of one store. They replace those of an earlier store with the same name.
   *
   * @param store the store to measure
   */
  public LsmMetrics(LsmStore store) {
    this(store, Tags.empty());
  }

  /**
   * Creates the meters of one store. They replace those of an earlier store with the same name and
   * tags.
   *
   * @param store the store to measure
   * @param tags additional tags for every meter
   */
  public LsmMetrics(LsmStore store, Iterable<Tag> tags) {
    this.store = store;
    this.tags = Tags.of(tags).and("name", store.name());
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    MeterSet meters = new MeterSet(registry);
    gauge(
        registry,
        meters,
        "memory",
        tags.and("part", "memtables"),
        "bytes",
        LsmStats::memTableBytes);
    gauge(registry, meters, "memory", tags.and("part", "index"), "bytes", LsmStats::indexBytes);
    gauge(
        registry,
        meters,
        "memory",
        tags.and("part", "iterators"),
        "bytes",
        LsmStats::iteratorBytes);
    gauge(registry, meters, "memory", tags.and("part", "cache"), "bytes", LsmStats::cacheBytes);
    gauge(registry, meters, "tables", tags, "bytes", LsmStats::tableBytes);
    gauge(registry, meters, "dead", tags, "bytes", LsmStats::deadBytes);
    LsmStats current = store.stats();
    for (String reason : current.tableBytesByReason().keySet()) {
      count(
          registry,
          meters,
          "compaction",
          tags.and("reason", reason),
          "bytes",
          stats -> stats.tableBytesByReason().getOrDefault(reason, 0L));
    }
    for (int i = 0; i < current.levels().size(); i++) {
      int level = i;
      Tags levelTags = tags.and("level", Integer.toString(level));
      gauge(
          registry,
          meters,
          "level",
          levelTags,
          "bytes",
          stats -> stats.levels().get(level).bytes());
    }
    gauge(
        registry,
        meters,
        "amplification",
        tags.and("of", "write"),
        null,
        LsmStats::writeAmplification);
    gauge(
        registry,
        meters,
        "amplification",
        tags.and("of", "read"),
        null,
        LsmStats::readAmplification);
    gauge(
        registry,
        meters,
        "amplification",
        tags.and("of", "space"),
        null,
        LsmStats::spaceAmplification);
    gauge(registry, meters, "debt", tags, "bytes", LsmStats::debtBytes);
    gauge(registry, meters, "background", tags, "tasks", LsmStats::backgroundTasks);
    gauge(registry, meters, "corrupted", tags, "tables", stats -> stats.corruption().size());
    gauge(registry, meters, "writable", tags, null, stats -> stats.isWritable() ? 1 : 0);
    count(registry, meters, "written", tags.and("to", "store"), "bytes", LsmStats::writtenBytes);
    count(
        registry,
        meters,
        "written",
        tags.and("to", "tables"),
        "bytes",
        LsmStats::tableBytesWritten);
    count(registry, meters, "cache", tags.and("result", "hit"), "blocks", LsmStats::cacheHits);
    count(registry, meters, "cache", tags.and("result", "miss"), "blocks", LsmStats::cacheMisses);
    count(
        registry,
        meters,
        "filter",
        tags.and("result", "spared"),
        "tables",
        LsmStats::filterNegatives);
    count(
        registry,
        meters,
        "filter",
        tags.and("result", "in_vain"),
        "tables",
        LsmStats::filterFalsePositives);
    count(registry, meters, "delayed", tags, "writes", LsmStats::delayedWrites);
    meters.add(
        "ashlar.lsm.delay",
        tags,
        () ->
            TimeGauge.builder(
                    "ashlar.lsm.delay", store, TimeUnit.NANOSECONDS, of(LsmStats::delayedNanos))
                .description(DESCRIPTIONS.get("delay"))
                .tags(tags)
                .register(registry));
    timer(registry, meters, "flush.duration", LsmStats::flushTiming);
    timer(registry, meters, "compaction.duration", LsmStats::compactionTiming);
    timer(registry, meters, "fsync.duration", LsmStats::fsyncTiming);
    store.onClose(meters::remove);
  }

  private void timer(
      MeterRegistry registry, MeterSet meters, String name, Function<LsmStats, Timing> timing) {
    ToDoubleFunction<LsmStore> count = of(stats -> timing.apply(stats).count());
    meters.add(
        "ashlar.lsm." + name,
        tags,
        () ->
            FunctionTimer.builder(
                    "ashlar.lsm." + name,
                    store,
                    open -> (long) count.applyAsDouble(open),
                    of(stats -> timing.apply(stats).totalNanos()),
                    TimeUnit.NANOSECONDS)
                .description(DESCRIPTIONS.get(name))
                .tags(tags)
                .register(registry));
  }

  private void gauge(
      MeterRegistry registry,
      MeterSet meters,
      String name,
      Tags meterTags,
      @Nullable String unit,
      ToDoubleFunction<LsmStats> value) {
    meters.add(
        "ashlar.lsm." + name,
        meterTags,
        () ->
            Gauge.builder("ashlar.lsm." + name, store, of(value))
                .description(DESCRIPTIONS.get(name))
                .tags(meterTags)
                .baseUnit(unit)
                .register(registry));
  }

  private void count(
      MeterRegistry registry,
      MeterSet meters,
      String name,
      Tags meterTags,
      String unit,
      ToDoubleFunction<LsmStats> value) {
    meters.add(
        "ashlar.lsm." + name,
        meterTags,
        () ->
            FunctionCounter.builder("ashlar.lsm." + name, store, of(value))
                .description(DESCRIPTIONS.get(name))
                .tags(meterTags)
                .baseUnit(unit)
                .register(registry));
  }

  private static ToDoubleFunction<LsmStore> of(ToDoubleFunction<LsmStats> value) {
    return store -> {
      try {
        return value.applyAsDouble(store.stats());
      } catch (IllegalStateException closed) {
        return Double.NaN;
      }
    };
  }
}
