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
  private static final int POSITIONS_PER_BATCH = 1_000;
  private static final int SEARCHES_PER_SECOND = 1_000;

  /** The number of nearest drivers that each search in the comparison asks for. */
  private static final int NEAREST = 5;

  private static final int SIGNIFICANT_DIGITS = 3;
  private static final int REPORTING_THREADS = 2;

  // The number of timed steps in each part of the comparison.
  private static final int UPDATE_ROUNDS = 8;
  private static final int CITY_SEARCHES = 20_000;
  private static final int CROWD_SEARCHES = 1_000;

  /** The number of random places from which the searches in the city start. */
  private static final int PLACES = 1_000;

  /** How far each driver moves between two rounds of updates. */
  private static final double STEP_METRES = 40;

  /** The standard deviation of a crowded driver's distance from the center, along each axis. */
  private static final double CROWD_SPREAD_METRES = 300;

  // The radii of the circles for which the table reports the number of examined drivers.
  private static final double CITY_RADIUS_METRES = 250;
  private static final double CROWD_RADIUS_METRES = 125;

  private Measurements() {}

  /**
   * Measures the throughput of position reports and the latency of searches in the running system,
   * through rpc. Each measurement takes {@code length}.
   */
  static String measure(City city, Duration length) {
    double positions = 0;
    Histogram latencies = new Histogram(SIGNIFICANT_DIGITS);
    // The first run only warms up the JVM, and the second run overwrites its results.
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

  /**
   * Measures throughput in a closed loop: each thread sends its next batch as soon as all nodes
   * have applied the previous one. The fleet's usual reports continue, but are not counted.
   */
  @SuppressWarnings("try")
  private static double positionsPerSecond(City city, Duration length) {
    LongAdder batches = new LongAdder();
    long start = System.nanoTime();
    Load.Step report =
        () -> {
          city.reportToAll(POSITIONS_PER_BATCH).join();
          batches.increment();
        };
    try (Load load = new Load(REPORTING_THREADS, /* pause= */ Duration.ZERO, report)) {
      Waits.sleep(length);
    }
    return batches.sum() * POSITIONS_PER_BATCH / Waits.secondsSince(start);
  }

  /**
   * Measures latency in an open loop: searches start at a fixed rate, while the fleet's usual
   * reports continue. Each latency counts from the time when the search was due.
   */
  private static Histogram searchLatencies(City city, Duration length) {
    Histogram latencies = new ConcurrentHistogram(SIGNIFICANT_DIGITS);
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
      List<List<Locations.Position>> rounds =
          List.of(fleet.nextReports(drivers), moved(fleet, STEP_METRES));
      double update =
          micros(UPDATE_ROUNDS, i -> locations.update(stamped(rounds.get(i % 2)))) / drivers;
      List<Place> places = Stream.generate(fleet::randomPlace).limit(PLACES).toList();
      double search =
          micros(CITY_SEARCHES, i -> locations.nearest(places.get(i % PLACES), NEAREST));
      long examined = examined(index, places, CITY_RADIUS_METRES);

      RandomGenerator random = new SplittableRandom(1);
      List<Place> spots =
          Stream.generate(() ->
                  Fleet.CENTER.moved(
                      random.nextGaussian(0, CROWD_SPREAD_METRES),
                      random.nextGaussian(0, CROWD_SPREAD_METRES)))
              .limit(drivers / 10 + 1)
              .toList();
      long now = System.currentTimeMillis();
      locations.update(
          IntStream.range(0, spots.size())
              .mapToObj(i -> new Locations.Position(i, spots.get(i), now, /* isFree= */ true))
              .toList());
      double crowded =
          micros(CROWD_SEARCHES, i -> locations.nearest(spots.get(i % spots.size()), NEAREST));
      long examinedInCrowd = examined(index, spots, CROWD_RADIUS_METRES);
      table.add(
          "%-8s %6.2f µs %4.0f µs %,17d %15.0f µs %,17d"
              .formatted(kind, update, search, examined, crowded, examinedInCrowd));
    }
    return table.toString();
  }

  /** Returns a displaced position for each driver. {@link #stamped} sets the times later. */
  private static List<Locations.Position> moved(Fleet fleet, double metres) {
    return fleet.nextReports(fleet.size()).stream()
        .map(old ->
            new Locations.Position(
                old.driver(), old.place().moved(metres, 0), /* millis= */ 0, /* isFree= */ true))
        .toList();
  }

  private static List<Locations.Position> stamped(List<Locations.Position> positions) {
    long now = System.currentTimeMillis();
    return positions.stream()
        .map(old -> new Locations.Position(old.driver(), old.place(), now, /* isFree= */ true))
        .toList();
  }

  /** Returns the mean number of drivers in the cells that cover a circle around each place. */
  private static long examined(GeoIndex index, List<Place> places, double metres) {
    return places.stream()
            .flatMap(place -> index.cover(place, metres).stream())
            .mapToLong(cell -> cell.drivers.size())
            .sum()
        / places.size();
  }

  /** Returns the mean time of a step in microseconds, after an equal number of warm-up steps. */
  private static double micros(int steps, IntConsumer step) {
    IntStream.range(0, steps).forEach(step);
    long start = System.nanoTime();
    IntStream.range(0, steps).forEach(step);
    return Waits.secondsSince(start) * 1e6 / steps;
  }
}
