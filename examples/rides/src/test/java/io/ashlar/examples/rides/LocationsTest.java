package io.ashlar.examples.rides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.google.common.geometry.S2CellId;
import com.google.common.geometry.S2Point;
import io.ashlar.examples.rides.Locations.Nearby;
import io.ashlar.examples.rides.Locations.Position;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LocationsTest {
  /** Where grids have seams: the date line, the origin, a corner of S2's cube, and the poles. */
  private static final List<Place> TOWNS =
      List.of(
          Fleet.CENTER,
          new Place(0, 0),
          new Place(35.264, 45),
          new Place(70, -180),
          new Place(90, 0),
          new Place(-89.98, 10));

  private long now = 1_000_000;
  private final InstantSource clock = () -> Instant.ofEpochMilli(now);

  private static Place randomPlace(SeededRandom random) {
    S2Point town = TOWNS.get(random.nextInt(TOWNS.size())).toPoint();
    double spread = Math.pow(10, random.nextDouble(1.5, 3.8)) / Place.EARTH_RADIUS_METRES;
    return Place.of(
        town.add(
            new S2Point(random.nextGaussian(), random.nextGaussian(), random.nextGaussian())
                .mul(spread)));
  }

  /** The haversine formula, which the indexes do not use. */
  private static double metresBetween(Place a, Place b) {
    double north = Math.sin(Math.toRadians(a.latitude() - b.latitude()) / 2);
    double east = Math.sin(Math.toRadians(a.longitude() - b.longitude()) / 2);
    double cosines =
        Math.cos(Math.toRadians(a.latitude())) * Math.cos(Math.toRadians(b.latitude()));
    return 2
        * Place.EARTH_RADIUS_METRES
        * Math.asin(Math.sqrt(north * north + cosines * east * east));
  }

  private static List<Integer> scan(Position[] drivers, Place place) {
    List<Nearby> all = new ArrayList<>();
    for (Position driver : drivers) {
      // A tenth of a degree of latitude is 11 km anywhere.
      if (driver.isFree() && Math.abs(driver.place().latitude() - place.latitude()) < 0.1) {
        all.add(new Nearby(driver.driver(), driver.place(), metresBetween(driver.place(), place)));
      }
    }
    return all.stream()
        .filter(driver -> driver.metres() <= Locations.MAX_METRES)
        .sorted(Comparator.comparingDouble(Nearby::metres))
        .limit(5)
        .map(Nearby::driver)
        .toList();
  }

  @Seeds(1)
  void nearestDriversEqualAPlainScanAtRandomPlaces(SeededRandom random) {
    Map<GeoIndex.Kind, Locations> indexes = new TreeMap<>();
    Stream.of(GeoIndex.Kind.values())
        .forEach(kind -> indexes.put(kind, new Locations(kind.create(), clock)));
    Position[] drivers = new Position[Tier.select(1_000, 3_000, 100_000)];
    Arrays.setAll(drivers, id -> new Position(id, randomPlace(random), now, true));
    indexes.values().forEach(index -> index.update(List.of(drivers)));

    for (int i = 0; i < Tier.select(1_000, 10_000, 10_000); i++) {
      int id = random.nextInt(drivers.length);
      Position moved = new Position(id, randomPlace(random), now, random.nextInt(5) > 0);
      drivers[id] = moved;
      Place place = randomPlace(random);
      List<Integer> expected = scan(drivers, place);
      indexes.forEach((kind, index) -> {
        index.update(List.of(moved));
        assertThat(index.nearest(place, 5).stream().map(Nearby::driver).toList())
            .as("%s at %s", kind, place)
            .isEqualTo(expected);
      });
    }
  }

  @ParameterizedTest
  @EnumSource
  void driverBeyondTheDateLineIsNearerThanOneInTheSameCell(GeoIndex.Kind kind) {
    Locations locations = new Locations(kind.create(), clock);
    Place rider = Fleet.CENTER.moved(0, -10);

    locations.update(
        List.of(
            new Position(1, rider.moved(0, -50), now, true),
            new Position(2, rider.moved(0, 20), now, true)));

    assertThat(locations.nearest(rider, 5)).extracting(Nearby::driver).containsExactly(2, 1);
    assertThat(locations.nearest(rider, 1).get(0).metres()).isCloseTo(20, within(0.01));
    assertThat(locations.cells(rider, 100)).isNotEmpty().allMatch(corners -> corners.size() == 4);
  }

  @ParameterizedTest
  @EnumSource
  void crowdAtOnePointGoesOfflineAndLeavesNoCell(GeoIndex.Kind kind) {
    Locations locations = new Locations(kind.create(), clock);
    locations.update(
        IntStream.range(0, 200).mapToObj(id -> new Position(id, Fleet.CENTER, now, true)).toList());
    assertThat(locations.removeOffline()).isEqualTo(200);

    now += Locations.MAX_AGE_MILLIS + 1;

    assertThat(locations.nearest(Fleet.CENTER, 5)).isEmpty();
    assertThat(locations.removeOffline()).isZero();
    assertThat(locations.cells(Fleet.CENTER, 8_000)).isEmpty();
  }

  @Test
  void latePositionDoesNotMoveADriverBack() {
    Locations locations = new Locations(new S2Index(), clock);
    Place earlier = Fleet.CENTER.moved(900, 0);

    int accepted =
        locations.update(
            List.of(
                new Position(1, earlier, now + 3_600_000, true),
                new Position(1, Fleet.CENTER, now, true),
                new Position(1, earlier, now - 4_000, true),
                new Position(2, earlier, now - 60_000, true)));

    assertThat(accepted).isEqualTo(1);
    assertThat(locations.nearest(earlier, 5))
        .extracting(Nearby::place)
        .containsExactly(Fleet.CENTER);
  }

  @Test
  void neighboursAtTheDateLineShareNoCharacterOfTheirGeoHashes() {
    assertThat(GeoHashIndex.name(new Place(57.64911, 10.40744))).isEqualTo("u4pruy");
    assertThat(GeoHashIndex.name(Fleet.CENTER.moved(0, -1))).startsWith("r");
    assertThat(GeoHashIndex.name(Fleet.CENTER.moved(0, 1))).startsWith("2");
    assertThatThrownBy(() -> new Place(Double.NaN, 0)).hasMessageContaining("must be within");
    assertThatThrownBy(() -> new Place(0, 181)).hasMessageContaining("must be within");
  }

  @Test
  void priceRisesOnlyInTheCellWithDemandAndFallsAgain() {
    Locations locations = new Locations(new S2Index(), clock);
    Prices prices = new Prices(locations, clock);
    Place venue = Place.of(S2CellId.fromPoint(Fleet.CENTER.toPoint()).parent(13).toPoint());
    locations.update(
        IntStream.range(0, 9).mapToObj(id -> new Position(id, venue, now, true)).toList());

    IntStream.range(0, 20).forEach(i -> prices.recordRequest(new Dispatch.Request(i, now, venue)));

    assertThat(prices.factorAt(venue)).isEqualTo(2);
    assertThat(prices.factorAt(venue.moved(2_000, 0))).isEqualTo(1);
    assertThat(prices.surges()).hasSize(1);
    now += 300_000;
    assertThat(prices.surges()).isEmpty();
    prices.removeQuietCells();
    assertThat(prices.factorAt(venue)).isEqualTo(1);
  }
}
