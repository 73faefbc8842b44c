package io.ashlar.storage.btree;

import io.ashlar.storage.log.Timing;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a store's {@link BTreeStats} as Micrometer meters named {@code ashlar.btree.*}, each
 * with the tag {@code name}. Closing the store removes them. Requires {@code
 * io.micrometer:micrometer-core}, which is not a transitive dependency of this module.
 *
 * <table>
 *   <caption>Meters; the names begin with {@code ashlar.btree.}</caption>
 *   <tr><th>name</th><th>type</th><th>what it is</th></tr>
 *   <tr><td>{@code commits}, {@code conflicts}</td><td>counter</td><td>transactions that committed
 *   writes, and that failed validation</td></tr>
 *   <tr><td>{@code exclusive}</td><td>counter</td><td>transactions that ran alone after three
 *   conflicts</td></tr>
 *   <tr><td>{@code checkpoints}</td><td>counter</td><td>checkpoints since the store was
 *   created</td></tr>
 *   <tr><td>{@code commit.duration}, {@code checkpoint.duration}, {@code fsync.duration}</td>
 *   <td>timer</td><td>the count and total time of commits, checkpoints and the log's
 *   fsyncs</td></tr>
 *   <tr><td>{@code pages.read}, {@code pages.written}</td><td>counter</td><td>pages of the data
 *   file; reads are mostly cache misses</td></tr>
 *   <tr><td>{@code readers}</td><td>gauge</td><td>open snapshots and transactions</td></tr>
 *   <tr><td>{@code memory.clean}, {@code memory.dirty}</td><td>gauge, bytes</td><td>pages on the
 *   heap; {@code memoryBytes} limits the sum</td></tr>
 *   <tr><td>{@code file.size}, {@code file.free}</td><td>gauge, bytes</td><td>the data file, and
 *   its reusable part</td></tr>
 *   <tr><td>{@code retained}</td><td>gauge, bytes</td><td>replaced pages that readers or the last
 *   checkpoint still reach</td></tr>
 *   <tr><td>{@code log}</td><td>gauge, bytes</td><td>commits that a recovery would replay</td></tr>
 *   <tr><td>{@code writable}</td><td>gauge</td><td>0 after a failed fsync</td></tr>
 * </table>
 */
public final class BTreeMetrics implements MeterBinder {
  private static final Logger LOG = LoggerFactory.getLogger(BTreeMetrics.class);

  private final BTreeStore store;
  private final Tags tags;

  /**
   * Creates the meters of one store. They replace those of an earlier store with the same name.
   *
   * @param store the store to measure
   */
  public BTreeMetrics(BTreeStore store) {
    this(store, Tags.empty());
  }

  /**
   * Creates the meters of one store. They replace those of an earlier store with the same name and
   * tags.
   *
   * @param store the store to measure
   * @param tags additional tags for every meter
   */
  public BTreeMetrics(BTreeStore store, Iterable<Tag> tags) {
    this.store = store;
    this.tags = Tags.of(tags).and("name", store.name());
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Meters meters = new Meters(registry);
    meters.counter("commits", "Committed transactions that wrote", BTreeStats::commits);
    meters.counter("conflicts", "Transactions that failed validation", BTreeStats::conflicts);
    meters.counter("exclusive", "Transactions that ran alone", BTreeStats::exclusiveRuns);
    meters.counter("checkpoints", "Checkpoints since the creation", BTreeStats::checkpoints);
    meters.timer("commit.duration", "Commits, with their waits", BTreeStats::commitTiming);
    meters.timer("checkpoint.duration", "Checkpoints", BTreeStats::checkpointTiming);
    meters.timer("fsync.duration", "Fsyncs of the log", BTreeStats::fsyncTiming);
    meters.counter("pages.read", "Pages read from the file", BTreeStats::pagesRead);
    meters.counter("pages.written", "Pages written to the file", BTreeStats::pagesWritten);
    meters.gauge("readers", null, "Open snapshots and transactions", BTreeStats::openReaders);
    meters.gauge("memory.clean", "bytes", "Cached pages", BTreeStats::cleanBytes);
    meters.gauge("memory.dirty", "bytes", "Pages not yet written", BTreeStats::dirtyBytes);
    meters.gauge("file.size", "bytes", "Size of the data file", BTreeStats::fileBytes);
    meters.gauge("file.free", "bytes", "Reusable pages", BTreeStats::freeBytes);
    meters.gauge("retained", "bytes", "Old versions of pages", BTreeStats::oldVersionBytes);
    meters.gauge("log", "bytes", "Commits since the last checkpoint", BTreeStats::logBytes);
    meters.gauge("writable", null, "0 after a failed fsync", stats -> stats.isWritable() ? 1 : 0);
    // A later store with the same name may have replaced these meters with equal ones, which must
    // stay. The meters are therefore compared by identity.
    store.onClose(() ->
        registry.getMeters().stream()
            .filter(meters.registered::contains)
            .forEach(registry::remove));
  }

  /** The meters in one registry. */
  private final class Meters {
    final MeterRegistry registry;
    final Set<Meter> registered = Collections.newSetFromMap(new IdentityHashMap<>());
    private boolean hasWarned;

    Meters(MeterRegistry registry) {
      this.registry = registry;
    }

    void counter(String suffix, String description, ToDoubleFunction<BTreeStats> value) {
      registered.add(
          FunctionCounter.builder(
                  claimName(suffix), store, open -> value.applyAsDouble(open.stats()))
              .description(description)
              .tags(tags)
              .register(registry));
    }

    void timer(String suffix, String description, Function<BTreeStats, Timing> timing) {
      registered.add(
          FunctionTimer.builder(
                  claimName(suffix),
                  store,
                  open -> timing.apply(open.stats()).count(),
                  open -> timing.apply(open.stats()).totalNanos(),
                  TimeUnit.NANOSECONDS)
              .description(description)
              .tags(tags)
              .register(registry));
    }

    void gauge(
        String suffix,
        @Nullable String unit,
        String description,
        ToDoubleFunction<BTreeStats> value) {
      registered.add(
          Gauge.builder(claimName(suffix), store, open -> value.applyAsDouble(open.stats()))
              .description(description)
              .baseUnit(unit)
              .tags(tags)
              .register(registry));
    }

    /**
     * Returns a meter's full name, after removing any meter with that name and the same tags.
     * Micrometer would otherwise keep the old meter and ignore the new one.
     */
    private String claimName(String suffix) {
      String name = "ashlar.btree." + suffix;
      Meter predecessor =
          registry.removeByPreFilterId(new Meter.Id(name, tags, null, null, Meter.Type.OTHER));
      if (predecessor != null && !hasWarned) {
        hasWarned = true;
        LOG.warn(
            "{} replaces the meter of an object that is still open; to measure both,"
                + " give each a name of its own",
            predecessor.getId());
      }
      return name;
    }
  }
}
