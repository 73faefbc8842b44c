package io.ashlar.examples.rides;

import com.google.common.geometry.S2Point;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A tree whose leaves split into four when they fill up, and merge again when they empty. Cells are
 * small where drivers are dense, so a search examines few drivers even in a crowd.
 */
final class QuadtreeIndex implements GeoIndex {
  private static final int SPLIT_ABOVE = 32;

  /**
   * Well below {@link #SPLIT_ABOVE}, so that one driver at a border cannot cause repeated splits.
   */
  private static final int MERGE_AT = 16;

  /** About a metre. Drivers at the same position would otherwise split a leaf without end. */
  private static final double MIN_DEGREES = 1e-5;

  private static final class Quad extends Cell {
    final Box box;

    /** South-west, south-east, north-west, north-east; empty in a leaf. */
    List<Quad> children = List.of();

    int count;

    Quad(Box box) {
      this.box = box;
    }

    Quad childOf(Driver driver) {
      Box northEast = children.get(3).box;
      return children.get(
          (driver.latitude >= northEast.south() ? 2 : 0)
              + (driver.longitude >= northEast.west() ? 1 : 0));
    }

    void insert(Driver driver) {
      count++;
      if (!children.isEmpty()) {
        childOf(driver).insert(driver);
        return;
      }
      add(driver);
      if (count > SPLIT_ABOVE && box.north() - box.south() > MIN_DEGREES) {
        double latitude = (box.south() + box.north()) / 2;
        double longitude = (box.west() + box.east()) / 2;
        children =
            List.of(
                new Quad(new Box(box.south(), box.west(), latitude, longitude)),
                new Quad(new Box(box.south(), longitude, latitude, box.east())),
                new Quad(new Box(latitude, box.west(), box.north(), longitude)),
                new Quad(new Box(latitude, longitude, box.north(), box.east())));
        drivers.forEach(each -> childOf(each).insert(each));
        drivers.clear();
      }
    }

    void delete(Driver driver) {
      count--;
      if (children.isEmpty()) {
        remove(driver);
        return;
      }
      childOf(driver).delete(driver);
      if (count <= MERGE_AT) {
        // The children have even fewer drivers, so they are leaves by now.
        children.forEach(child -> child.drivers.forEach(this::add));
        children = List.of();
      }
    }

    void collect(Box area, Collection<Quad> leaves) {
      if (count > 0 && box.intersects(area)) {
        if (children.isEmpty()) {
          leaves.add(this);
        }
        for (int i = 0; i < children.size(); i++) {
          children.get(i).collect(area, leaves);
        }
      }
    }

    @Override
    boolean contains(Place place, S2Point point) {
      return box.south() <= place.latitude()
          && place.latitude() < box.north()
          && box.west() <= place.longitude()
          && place.longitude() < box.east();
    }

    @Override
    List<Place> outline() {
      return box.corners();
    }
  }

  private final Quad root = new Quad(Box.WORLD);

  @Override
  public void add(Driver driver) {
    root.insert(driver);
  }

  @Override
  public void remove(Driver driver) {
    root.delete(driver);
  }

  @Override
  public Collection<? extends Cell> cover(Place center, double metres) {
    // A set, because a large leaf can touch the boxes on both sides of the date line.
    Set<Quad> leaves = new LinkedHashSet<>();
    Box.around(center, metres).forEach(box -> root.collect(box, leaves));
    return leaves;
  }
}
