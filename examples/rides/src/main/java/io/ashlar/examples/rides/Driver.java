package io.ashlar.examples.rides;

import com.google.common.geometry.S2Point;
import org.jspecify.annotations.Nullable;

/**
 * The last known state of a driver. Updates change it in place: a new long-lived object for each
 * position would keep the garbage collector busy. Guarded by {@link Locations}.
 */
final class Driver {
  final int id;
  double latitude;
  double longitude;
  double x;
  double y;
  double z;
  long reportedMillis;
  boolean isFree;

  /** Until this time, this node does not offer the driver to another rider. */
  long reservedUntilMillis;

  @Nullable Cell cell;
  int indexInCell;

  Driver(int id) {
    this.id = id;
  }

  Place place() {
    return new Place(latitude, longitude);
  }

  void moveTo(Place place, S2Point point) {
    latitude = place.latitude();
    longitude = place.longitude();
    x = point.getX();
    y = point.getY();
    z = point.getZ();
  }

  /**
   * Returns the squared straight distance to a unit vector. It sorts drivers in the same order as
   * the distance on the surface.
   */
  double chordSquared(S2Point point) {
    double dx = x - point.getX();
    double dy = y - point.getY();
    double dz = z - point.getZ();
    return dx * dx + dy * dy + dz * dz;
  }
}
