package io.ashlar.examples.rides;

import io.ashlar.examples.launcher.Load;
import io.ashlar.examples.launcher.Waits;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** The commands {@code measure} and {@code compare}. */
final class Measurements {
  private static final int BATCH = 1_000;
  private static final int SEARCHES_PER_SECOND = 1_000;
  private static final int NEAREST = 5;

  private Measurements() {}

  /** Measures the running system through rpc. Each part first warms up for as long as it runs. */
  static String measure(City city, Duration length) {
    double positions = 0;
    Histogram latencies = new Histogram(3);
    for (int run = 0; run < 2; run++) {
      positions = positionsPerSecond(city, length);
      latencies = searchLatencies(city, length);
    }
    return String.format(
        Locale.ROOT,
        "%,.0f positions/s, each applied by three nodes%nfive nearest drivers: p50 %.3f ms, p99 %.3f ms",
        positions,
        latencies.getValueAtPercentile(50) / 1e6,
        latencies.getValueAtPercentile(99) / 1e6);
  }

  /** A closed loop, in addition to the usual reports, which are not counted. */
  @SuppressWarnings("try")
  private static double positionsPerSecond(City city, Duration length) {
    LongAdder batches = new LongAdder();
    long start = System.nanoTime();
    Load.Step report =
        () -> {
          city.reportToAll(BATCH).join();
          batches.increment();
        };
    try (Load load = new Load(2, Duration.ZERO, report)) {
      Waits.sleep(length);
    }
    return batches.sum() * BATCH / Waits.secondsSince(start);
  }

  /** An open loop during the usual reports: a latency counts from the time when a call was due. */
  private static Histogram searchLatencies(City city, Duration length) {
    Histogram latencies = new ConcurrentHistogram(3);
    List<CompletableFuture<?>> calls = new ArrayList<>();
    long start = System.nanoTime();
    for (int i = 0; i < length.toMillis() * SEARCHES_PER_SECOND / 1_000; i++) {
      long due = start + i * 1_000_000_000L / SEARCHES_PER_SECOND;
      while (System.nanoTime() - due < 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      Dispatch node = city.nodes.get(i % city.nodes.size());
      calls.add(
          node.nearest(city.fleet.randomPlace())
              .thenRun(() -> latencies.recordValue(System.nanoTime() - due)));
    }
    calls.forEach(CompletableFuture::join);
    return latencies;
  }

  /** Compares the indexes in one thread: in the city, and with a tenth of the fleet in one spot. */
  static String compare(int drivers) {
    StringJoiner table = new StringJoiner("\n");
    table.add("index       update  search  drivers examined  search in a crowd  drivers examined");
    for (GeoIndex.Kind kind : GeoIndex.Kind.values()) {
      Fleet fleet = new Fleet(drivers, Duration.ZERO);
      GeoIndex index = kind.create();
      Locations locations = new Locations(index, InstantSource.system());
      List<List<Locations.Position>> rounds = List.of(fleet.nextReports(drivers), moved(fleet, 40));
      double update = micros(8, i -> locations.update(stamped(rounds.get(i % 2)))) / drivers;
      List<Place> places = Stream.generate(fleet::randomPlace).limit(1_000).toList();
      double search = micros(20_000, i -> locations.nearest(places.get(i % 1_000), NEAREST));
      long examined = examined(index, places, 250);

      RandomGenerator random = new SplittableRandom(1);
      List<Place> spots =
          Stream.generate(() ->
                  Fleet.CENTER.moved(random.nextGaussian(0, 300), random.nextGaussian(0, 300)))
              .limit(drivers / 10 + 1)
              .toList();
      long now = System.currentTimeMillis();
      locations.update(
          IntStream.range(0, spots.size())
              .mapToObj(i -> new Locations.Position(i, spots.get(i), now, true))
              .toList());
      double crowded = micros(1_000, i -> locations.nearest(spots.get(i % spots.size()), NEAREST));
      table.add(
          "%-8s %6.2f µs %4.0f µs %,17d %15.0f µs %,17d"
              .formatted(kind, update, search, examined, crowded, examined(index, spots, 125)));
    }
    return table.toString();
  }

  private static List<Locations.Position> moved(Fleet fleet, double metres) {
    return fleet.nextReports(fleet.size()).stream()
        .map(old -> new Locations.Position(old.driver(), old.place().moved(metres, 0), 0, true))
        .toList();
  }

  private static List<Locations.Position> stamped(List<Locations.Position> positions) {
    long now = System.currentTimeMillis();
    return positions.stream()
        .map(old -> new Locations.Position(old.driver(), old.place(), now, true))
        .toList();
  }

  private static long examined(GeoIndex index, List<Place> places, double metres) {
    return places.stream()
            .flatMap(place -> index.cover(place, metres).stream())
            .mapToLong(cell -> cell.drivers.size())
            .sum()
        / places.size();
  }

  /** Returns the mean time of a step, after as many steps of warm-up. */
  private static double micros(int steps, IntConsumer step) {
    IntStream.range(0, steps).forEach(step);
    long start = System.nanoTime();
    IntStream.range(0, steps).forEach(step);
    return Waits.secondsSince(start) * 1e6 / steps;
  }
}
