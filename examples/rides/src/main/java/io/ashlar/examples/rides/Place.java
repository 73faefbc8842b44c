package io.ashlar.examples.rides;

import com.google.common.geometry.S2LatLng;
import com.google.common.geometry.S2Point;

/** A point on the earth in degrees. The longitude is at least -180 and below 180. */
record Place(double latitude, double longitude) {
  static final double EARTH_RADIUS_METRES = 6_371_000;

  Place {
    if (!(Math.abs(latitude) <= 90 && Math.abs(longitude) <= 180)) {
      throw new IllegalArgumentException(
          "latitude %s must be within ±90, and longitude %s within ±180"
              .formatted(latitude, longitude));
    }
    longitude = longitude == 180 ? -180 : longitude;
  }

  /** Returns a nearby place, which may lie across the date line. Not accurate near a pole. */
  Place moved(double northMetres, double eastMetres) {
    double north = Math.toDegrees(northMetres / EARTH_RADIUS_METRES);
    double east =
        Math.toDegrees(eastMetres / EARTH_RADIUS_METRES / Math.cos(Math.toRadians(latitude)));
    return new Place(latitude + north, Math.IEEEremainder(longitude + east, 360));
  }

  /** Returns the unit vector, for which the date line and the poles are not special. */
  S2Point toPoint() {
    return S2LatLng.fromDegrees(latitude, longitude).toPoint();
  }

  static Place of(S2Point point) {
    S2LatLng degrees = new S2LatLng(point);
    return new Place(degrees.latDegrees(), degrees.lngDegrees());
  }
}
