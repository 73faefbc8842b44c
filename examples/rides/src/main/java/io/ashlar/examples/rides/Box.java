package io.ashlar.examples.rides;

import java.util.List;

/** A rectangle in degrees that does not cross the date line. */
record Box(double south, double west, double north, double east) {
  static final Box WORLD = new Box(-90, -180, 90, 180);

  /** Returns one box around a circle, or two if the circle crosses the date line. */
  static List<Box> around(Place center, double metres) {
    double angle = metres / Place.EARTH_RADIUS_METRES;
    double south = center.latitude() - Math.toDegrees(angle);
    double north = center.latitude() + Math.toDegrees(angle);
    if (south <= -90 || north >= 90) {
      return List.of(new Box(Math.max(south, -90), -180, Math.min(north, 90), 180));
    }
    // A degree of longitude shrinks towards the poles.
    double sine = Math.min(1, Math.sin(angle) / Math.cos(Math.toRadians(center.latitude())));
    double west = center.longitude() - Math.toDegrees(Math.asin(sine));
    double east = center.longitude() + Math.toDegrees(Math.asin(sine));
    if (west >= -180 && east < 180) {
      return List.of(new Box(south, west, north, east));
    }
    return List.of(
        new Box(south, west < -180 ? west + 360 : west, north, 180),
        new Box(south, -180, north, east >= 180 ? east - 360 : east));
  }

  boolean intersects(Box other) {
    return south <= other.north && other.south <= north && west <= other.east && other.west <= east;
  }

  List<Place> corners() {
    return List.of(
        new Place(south, west),
        new Place(south, east),
        new Place(north, east),
        new Place(north, west));
  }
}
