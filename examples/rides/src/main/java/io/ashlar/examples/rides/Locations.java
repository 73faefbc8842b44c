package io.ashlar.examples.rides;

import static java.util.Objects.requireNonNull;

import com.google.common.geometry.S2Point;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The positions of all drivers, and the search for the nearest free ones.
 *
 * <p>Positions are neither stored nor replicated: a node that starts has all of them after the next
 * round of reports. Thread-safe.
 */
final class Locations {
  /** A driver who has been silent for longer is offline. */
  static final long MAX_AGE_MILLIS = 30_000;

  static final double MAX_METRES = 8_000;

  /** The radius with which a search begins. It doubles until the circle has enough drivers. */
  private static final double FIRST_METRES = 125;

  /** Within this time, every driver who is online reports once. */
  static final long ROUND_MILLIS = 5_000;

  /** A report of a phone, with the time at which it was measured. */
  record Position(int driver, Place place, long millis, boolean isFree) {}

  /** A result of a search. */
  record Nearby(int driver, Place place, double metres) {}

  /**
   * A driver and its squared chord: the straight-line distance through a unit sphere, which allows
   * comparing distances without trigonometry.
   */
  private record Candidate(Driver driver, double chordSquared) {}

  private final GeoIndex index;
  private final InstantSource clock;
  private final Map<Integer, Driver> drivers = new HashMap<>();

  /** The start of the current period without a pause in the reports. */
  private long firstReportMillis;

  private long lastReportMillis;

  Locations(GeoIndex index, InstantSource clock) {
    this.index = index;
    this.clock = clock;
  }

  /**
   * Applies reports, and returns how many were accepted. A report that a newer one has overtaken is
   * dropped. So is one from the future, which would block all later ones.
   */
  synchronized int update(List<Position> positions) {
    long now = clock.millis();
    firstReportMillis = now - lastReportMillis > ROUND_MILLIS ? now : firstReportMillis;
    lastReportMillis = now;
    int accepted = 0;
    for (Position position : positions) {
      if (position.millis >= now - MAX_AGE_MILLIS && position.millis <= now + MAX_AGE_MILLIS) {
        Driver driver = drivers.computeIfAbsent(position.driver, Driver::new);
        if (position.millis >= driver.reportedMillis) {
          move(driver, position);
          accepted++;
        }
      }
    }
    return accepted;
  }

  private void move(Driver driver, Position position) {
    driver.reportedMillis = position.millis;
    driver.isFree = position.isFree;
    S2Point point = position.place.toPoint();
    // Most reports stay within their cell, and do not touch the index.
    if (driver.cell != null && !driver.cell.contains(position.place, point)) {
      index.remove(driver);
    }
    driver.moveTo(position.place, point);
    if (driver.cell == null) {
      index.add(driver);
    }
  }

  /** Returns false after a start or a pause, until all drivers have reported again. */
  synchronized boolean isComplete() {
    return lastReportMillis - firstReportMillis >= ROUND_MILLIS
        && clock.millis() - lastReportMillis <= ROUND_MILLIS;
  }

  /** Returns the nearest free drivers within 8 km, the nearest first. */
  synchronized List<Nearby> nearest(Place place, int count) {
    // Only a driver within the circle is certain to be nearer than all drivers in other cells.
    double metres = FIRST_METRES;
    List<Candidate> found = within(place, metres);
    while (found.size() < count && metres < MAX_METRES) {
      metres *= 2;
      found = within(place, metres);
    }
    found.sort(Comparator.comparingDouble(Candidate::chordSquared));
    List<Nearby> nearest = new ArrayList<>();
    for (Candidate each : found.subList(0, Math.min(count, found.size()))) {
      double angle = 2 * Math.asin(Math.sqrt(each.chordSquared) / 2);
      nearest.add(
          new Nearby(each.driver.id, each.driver.place(), angle * Place.EARTH_RADIUS_METRES));
    }
    return nearest;
  }

  /**
   * Returns the nearest free driver, and hides it from this node's searches for some seconds. In a
   * crowd, all riders would otherwise compete for the lease of the same driver.
   */
  synchronized Optional<Nearby> reserveNearest(Place place) {
    Optional<Nearby> nearest = nearest(place, 1).stream().findFirst();
    long end = clock.millis() + ROUND_MILLIS;
    nearest.ifPresent(found -> requireNonNull(drivers.get(found.driver)).reservedUntilMillis = end);
    return nearest;
  }

  synchronized int countFree(Place center, double metres) {
    return within(center, metres).size();
  }

  private List<Candidate> within(Place center, double metres) {
    S2Point point = center.toPoint();
    double chord = 2 * Math.sin(metres / Place.EARTH_RADIUS_METRES / 2);
    long now = clock.millis();
    List<Candidate> found = new ArrayList<>();
    for (Cell cell : index.cover(center, metres)) {
      for (Driver driver : cell.drivers) {
        double distance = driver.chordSquared(point);
        if (distance <= chord * chord
            && driver.isFree
            && driver.reservedUntilMillis <= now
            && now - driver.reportedMillis <= MAX_AGE_MILLIS) {
          found.add(new Candidate(driver, distance));
        }
      }
    }
    return found;
  }

  /** Returns the outlines of the cells that a search examines. */
  synchronized List<List<Place>> cells(Place center, double metres) {
    return index.cover(center, metres).stream().map(Cell::outline).toList();
  }

  /** Frees the memory of drivers who are offline, and returns the number of the others. */
  synchronized int removeOffline() {
    long oldest = clock.millis() - MAX_AGE_MILLIS;
    for (Iterator<Driver> all = drivers.values().iterator(); all.hasNext(); ) {
      Driver driver = all.next();
      if (driver.reportedMillis < oldest) {
        index.remove(driver);
        all.remove();
      }
    }
    return drivers.size();
  }
}
