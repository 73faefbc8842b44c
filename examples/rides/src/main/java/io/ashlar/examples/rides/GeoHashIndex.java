package io.ashlar.examples.rides;

import static java.util.Objects.requireNonNull;

import com.google.common.geometry.S2Point;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A fixed grid whose cells are named by six characters of a GeoHash: 1.2 km by 0.6 km at the
 * equator.
 *
 * <p>A GeoHash interleaves the bits of column and row. Places with a common prefix are close, but
 * the converse is false: two places a metre apart can differ in the first character. So a search
 * must not stay in one cell. It computes all rows and columns that its circle touches.
 */
final class GeoHashIndex implements GeoIndex {
  /** Six characters have 30 bits: 15 for the row, and 15 for the column. */
  private static final int BITS = 15;

  /** The number of rows, and also of columns. */
  private static final int GRID_SIZE = 1 << BITS;

  private static final class Tile extends Cell {
    final int row;
    final int column;

    Tile(int row, int column) {
      this.row = row;
      this.column = column;
    }

    @Override
    boolean contains(Place place, S2Point point) {
      return rowOf(place.latitude()) == row && columnOf(place.longitude()) == column;
    }

    @Override
    List<Place> outline() {
      double south = 180.0 * row / GRID_SIZE - 90;
      double west = 360.0 * column / GRID_SIZE - 180;
      return new Box(south, west, south + 180.0 / GRID_SIZE, west + 360.0 / GRID_SIZE).corners();
    }
  }

  private final Map<Integer, Tile> tiles = new HashMap<>();

  /** Returns the six characters of the cell that contains a place. */
  static String name(Place place) {
    int hash = hash(rowOf(place.latitude()), columnOf(place.longitude()));
    StringBuilder name = new StringBuilder();
    for (int shift = 2 * BITS - 5; shift >= 0; shift -= 5) {
      name.append("0123456789bcdefghjkmnpqrstuvwxyz".charAt((hash >> shift) & 31));
    }
    return name.toString();
  }

  @Override
  public void add(Driver driver) {
    int row = rowOf(driver.latitude);
    int column = columnOf(driver.longitude);
    tiles.computeIfAbsent(hash(row, column), hash -> new Tile(row, column)).add(driver);
  }

  @Override
  public void remove(Driver driver) {
    Tile tile = (Tile) requireNonNull(driver.cell);
    tile.remove(driver);
    if (tile.drivers.isEmpty()) {
      tiles.remove(hash(tile.row, tile.column));
    }
  }

  @Override
  public Collection<? extends Cell> cover(Place center, double metres) {
    List<Tile> found = new ArrayList<>();
    for (Box box : Box.around(center, metres)) {
      int west = columnOf(box.west());
      int east = columnOf(box.east());
      int south = rowOf(box.south());
      int north = rowOf(box.north());
      if ((east - west + 1L) * (north - south + 1) > Math.max(1_000, tiles.size())) {
        return tiles.values(); // Near a pole, a circle spans thousands of narrow columns.
      }
      for (int row = south; row <= north; row++) {
        for (int column = west; column <= east; column++) {
          Tile tile = tiles.get(hash(row, column));
          if (tile != null) {
            found.add(tile);
          }
        }
      }
    }
    return found;
  }

  private static int rowOf(double latitude) {
    return Math.min(GRID_SIZE - 1, (int) ((latitude + 90) / 180 * GRID_SIZE));
  }

  private static int columnOf(double longitude) {
    return Math.min(GRID_SIZE - 1, (int) ((longitude + 180) / 360 * GRID_SIZE));
  }

  private static int hash(int row, int column) {
    int hash = 0;
    for (int bit = BITS - 1; bit >= 0; bit--) {
      hash = (hash << 2) | (((column >> bit) & 1) << 1) | ((row >> bit) & 1);
    }
    return hash;
  }
}
