package io.ashlar.examples.rides;

import com.google.common.geometry.S2Point;
import java.util.ArrayList;
import java.util.List;

/** A part of the earth with its drivers. Adding and removing take constant time. */
abstract class Cell {
  final List<Driver> drivers = new ArrayList<>();

  abstract boolean contains(Place place, S2Point point);

  /** Returns the corners, for the map. */
  abstract List<Place> outline();

  final void add(Driver driver) {
    driver.cell = this;
    driver.indexInCell = drivers.size();
    drivers.add(driver);
  }

  final void remove(Driver driver) {
    Driver last = drivers.get(drivers.size() - 1);
    last.indexInCell = driver.indexInCell;
    drivers.set(last.indexInCell, last);
    drivers.remove(drivers.size() - 1);
    driver.cell = null;
  }
}
