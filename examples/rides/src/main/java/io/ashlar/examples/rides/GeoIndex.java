package io.ashlar.examples.rides;

import java.util.Collection;

/** A division of the earth into cells. Not thread-safe. */
interface GeoIndex {
  /** The implementations. */
  enum Kind {
    GEOHASH,
    QUADTREE,
    S2;

    GeoIndex create() {
      return switch (this) {
        case GEOHASH -> new GeoHashIndex();
        case QUADTREE -> new QuadtreeIndex();
        case S2 -> new S2Index();
      };
    }
  }

  /** Adds a driver to the cell of its position. */
  void add(Driver driver);

  /** Removes a driver, whose position is still within its cell. */
  void remove(Driver driver);

  /** Returns cells that contain at least all drivers within a circle, each cell once. */
  Collection<? extends Cell> cover(Place center, double metres);
}
