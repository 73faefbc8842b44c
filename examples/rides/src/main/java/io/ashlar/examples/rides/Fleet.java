package io.ashlar.examples.rides;

import io.ashlar.examples.launcher.Waits;
import io.ashlar.raft.FencedResource;
import io.ashlar.raft.StaleTokenException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** The simulated drivers of a city on the date line, and their phones. Thread-safe. */
final class Fleet implements Phones {
  /** On Taveuni, Fiji. The city is fictional. */
  static final Place CENTER = new Place(-16.8, 180);

  private static final double METRES_PER_SECOND = 10;
  private static final double DECLINED_SHARE = 0.1;

  private final int size;

  /** Half of the side of the city, which is a square. */
  private final double radiusMetres;

  private final Duration thinkTime;

  /** The screen of each phone, which rejects an offer with an outdated fencing token. */
  private final Map<Integer, FencedResource<Integer>> screens = new ConcurrentHashMap<>();

  /** The number of riders in each car. */
  private final AtomicIntegerArray riders;

  private final AtomicInteger doubleBookings = new AtomicInteger();

  // Guarded by this. Positions are metres from the center.
  private final RandomGenerator random = new SplittableRandom(1);
  private final double[] north;
  private final double[] east;
  private final double[] heading;
  private final long[] movedMillis;
  private int nextReporter;

  /**
   * Creates a city with one driver for each square of 125 m, which makes 64 per square kilometre.
   */
  Fleet(int size, Duration thinkTime) {
    this.size = size;
    this.thinkTime = thinkTime;
    radiusMetres = 125 * Math.sqrt(size) / 2;
    riders = new AtomicIntegerArray(size);
    north = random.doubles(size, -radiusMetres, radiusMetres).toArray();
    east = random.doubles(size, -radiusMetres, radiusMetres).toArray();
    heading = random.doubles(size, 0, 2 * Math.PI).toArray();
    movedMillis = new long[size];
    Arrays.fill(movedMillis, System.currentTimeMillis());
  }

  int size() {
    return size;
  }

  Place randomPlace() {
    RandomGenerator any = ThreadLocalRandom.current();
    return CENTER.moved(any.nextDouble(-1, 1) * radiusMetres, any.nextDouble(-1, 1) * radiusMetres);
  }

  /** Moves the drivers whose turn it is, and returns their reports. */
  synchronized List<Locations.Position> nextReports(int count) {
    long now = System.currentTimeMillis();
    List<Locations.Position> reports = new ArrayList<>(count);
    for (int i = 0; i < count; i++, nextReporter = (nextReporter + 1) % size) {
      double metres = METRES_PER_SECOND * (now - movedMillis[nextReporter]) / 1_000;
      boolean isOutside =
          Math.max(Math.abs(north[nextReporter]), Math.abs(east[nextReporter])) > radiusMetres;
      heading[nextReporter] =
          isOutside
              ? Math.atan2(-east[nextReporter], -north[nextReporter])
              : heading[nextReporter] + random.nextDouble(-1, 1);
      north[nextReporter] += Math.min(metres, 100) * Math.cos(heading[nextReporter]);
      east[nextReporter] += Math.min(metres, 100) * Math.sin(heading[nextReporter]);
      movedMillis[nextReporter] = now;
      reports.add(positionOf(nextReporter));
    }
    return reports;
  }

  /** Returns the drivers within a square around the center, for the map. */
  synchronized List<Locations.Position> around(double metres) {
    return IntStream.range(0, size)
        .filter(driver -> Math.abs(north[driver]) < metres && Math.abs(east[driver]) < metres)
        .mapToObj(this::positionOf)
        .toList();
  }

  private Locations.Position positionOf(int driver) {
    Place place = CENTER.moved(north[driver], east[driver]);
    return new Locations.Position(driver, place, movedMillis[driver], riders.get(driver) == 0);
  }

  /** The simulated driver accepts even with a rider on board, so only the service prevents that. */
  @Override
  public Reply offer(int driver, long token) {
    FencedResource<Integer> screen = screens.computeIfAbsent(driver, FencedResource::of);
    try {
      screen.use(token, shown -> {});
      Waits.sleep(thinkTime);
      screen.use(token, stillShown -> {});
      return ThreadLocalRandom.current().nextDouble() < DECLINED_SHARE
          ? Reply.DECLINED
          : Reply.ACCEPTED;
    } catch (StaleTokenException e) {
      return Reply.STALE;
    }
  }

  void pickUp(int driver) {
    if (riders.incrementAndGet(driver) > 1) {
      doubleBookings.incrementAndGet();
    }
  }

  void dropOff(int driver) {
    riders.decrementAndGet(driver);
  }

  /** Returns how often a rider has found another one in the car. */
  int doubleBookings() {
    return doubleBookings.get();
  }
}
