package io.ashlar.examples.rides;

import static java.util.Objects.requireNonNull;

import com.google.common.geometry.S1Angle;
import com.google.common.geometry.S2Cap;
import com.google.common.geometry.S2Cell;
import com.google.common.geometry.S2CellId;
import com.google.common.geometry.S2Point;
import com.google.common.geometry.S2RegionCoverer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Cells of Google's S2 library at level 14, which are about 570 m wide everywhere.
 *
 * <p>S2 projects the sphere onto a cube, so the date line and the poles are not special. Cells are
 * numbered along a Hilbert curve, and the descendants of a cell form one range of ids. A search is
 * therefore a few range scans, which any sorted map or database index can do.
 */
final class S2Index implements GeoIndex {
  private static final int LEVEL = 14;
  private static final S2RegionCoverer COVERER =
      S2RegionCoverer.builder().setMaxLevel(LEVEL).setMaxCells(8).build();

  private static final class Patch extends Cell {
    final S2CellId id;
    final S2Point center;
    final double radians;

    Patch(S2CellId id) {
      this.id = id;
      S2Cap bound = new S2Cell(id).getCapBound();
      center = bound.axis();
      radians = bound.angle().radians();
    }

    @Override
    boolean contains(Place place, S2Point point) {
      return id.contains(S2CellId.fromPoint(point));
    }

    @Override
    List<Place> outline() {
      return corners(id);
    }
  }

  private final NavigableMap<S2CellId, Patch> patches = new TreeMap<>();

  static List<Place> corners(S2CellId id) {
    return IntStream.range(0, 4).mapToObj(new S2Cell(id)::getVertex).map(Place::of).toList();
  }

  @Override
  public void add(Driver driver) {
    S2CellId id = S2CellId.fromPoint(new S2Point(driver.x, driver.y, driver.z)).parent(LEVEL);
    patches.computeIfAbsent(id, Patch::new).add(driver);
  }

  @Override
  public void remove(Driver driver) {
    Patch patch = (Patch) requireNonNull(driver.cell);
    patch.remove(driver);
    if (patch.drivers.isEmpty()) {
      patches.remove(patch.id);
    }
  }

  @Override
  public Collection<? extends Cell> cover(Place center, double metres) {
    S2Point point = center.toPoint();
    S1Angle angle = S1Angle.radians(metres / Place.EARTH_RADIUS_METRES);
    ArrayList<S2CellId> covering = new ArrayList<>();
    COVERER.getFastCovering(S2Cap.fromAxisAngle(point, angle), covering);
    List<Patch> found = new ArrayList<>();
    for (S2CellId id : covering) {
      for (Patch patch : patches.subMap(id.rangeMin(), true, id.rangeMax(), true).values()) {
        // The fast covering is coarse. A chord is shorter than its arc, so no cell is missed.
        if (point.getDistance(patch.center) <= angle.radians() + patch.radians) {
          found.add(patch);
        }
      }
    }
    return found;
  }
}
