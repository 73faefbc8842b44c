package io.ashlar.examples.rides;

import com.google.common.geometry.S2CellId;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Surge prices for S2 cells of about a square kilometre: recent requests divided by free drivers,
 * from 1 to 3. Thread-safe.
 */
final class Prices {
  /** The level of the S2 hierarchy whose cells have that size. */
  private static final int LEVEL = 13;

  /** The radius of a circle with the area of such a cell. */
  private static final double SUPPLY_METRES = 640;

  private static final double MAX_FACTOR = 3;
  private static final double HALF_LIFE_MILLIS = 30_000;

  /** A cell in which rides cost more than usual. */
  record Surge(List<Place> outline, double factor) {}

  /** A number of requests that decays exponentially, so that prices fall smoothly. */
  private record Demand(double requests, long millis) {
    double at(long now) {
      return requests * Math.pow(0.5, Math.max(0, now - millis) / HALF_LIFE_MILLIS);
    }

    Demand plus(Demand other) {
      long later = Math.max(millis, other.millis);
      return new Demand(at(later) + other.at(later), later);
    }
  }

  private final Map<S2CellId, Demand> demands = new ConcurrentHashMap<>();
  private final Locations locations;
  private final InstantSource clock;

  Prices(Locations locations, InstantSource clock) {
    this.locations = locations;
    this.clock = clock;
  }

  /**
   * Counts a request from its own time, so that the order and the time of this call do not matter.
   */
  void recordRequest(Dispatch.Request request) {
    demands.merge(cellOf(request.place()), new Demand(1, request.millis()), Demand::plus);
  }

  /** Forgets all requests. */
  void clear() {
    demands.clear();
  }

  /** Returns the factor by which the fare is multiplied, rounded to a tenth. */
  double factorAt(Place place) {
    return factorOf(cellOf(place));
  }

  private double factorOf(S2CellId cell) {
    Demand demand = demands.get(cell);
    double requests = demand == null ? 0 : demand.at(clock.millis());
    if (requests <= 1) {
      return 1;
    }
    // The extra driver avoids a division by zero.
    int supply = 1 + locations.countFree(Place.of(cell.toPoint()), SUPPLY_METRES);
    return Math.round(10 * Math.max(1, Math.min(MAX_FACTOR, requests / supply))) / 10.0;
  }

  List<Surge> surges() {
    return demands.keySet().stream()
        .map(cell -> new Surge(S2Index.corners(cell), factorOf(cell)))
        .filter(surge -> surge.factor > 1)
        .toList();
  }

  void removeQuietCells() {
    long now = clock.millis();
    demands.values().removeIf(demand -> demand.at(now) < 0.1);
  }

  private static S2CellId cellOf(Place place) {
    return S2CellId.fromPoint(place.toPoint()).parent(LEVEL);
  }
}
