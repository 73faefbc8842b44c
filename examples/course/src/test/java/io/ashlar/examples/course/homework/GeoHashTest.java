package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GeoHashTest {
  @Test
  void agreesWithPublishedHashes() {
    assertThat(GeoHash.encode(42.6, -5.6, 1)).as("The first bits are 01101").isEqualTo("e");
    assertThat(GeoHash.encode(42.6, -5.6, 5))
        .as("Five is odd, so the second character begins with the latitude")
        .isEqualTo("ezs42");
    assertThat(GeoHash.encode(57.64911, 10.40744, 11)).isEqualTo("u4pruydqqvj");
  }

  @Test
  void neighborsAcrossABorderShareNoPrefix() {
    assertThat(GeoHash.encode(0, 0, 3)).as("The middle belongs to the upper half").isEqualTo("s00");
    assertThat(GeoHash.encode(-0.00001, -0.00001, 3)).isEqualTo("7zz");
  }

  @Test
  void reachesTheCornersOfTheGlobe() {
    assertThat(GeoHash.encode(90, 180, 14)).as("All 70 bits are ones").isEqualTo("z".repeat(14));
    assertThat(GeoHash.encode(-90, -180, 14)).as("All 70 bits are zeros").isEqualTo("0".repeat(14));
  }
}
