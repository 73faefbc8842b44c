package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.api.Test;

class LatencyHistogramTest {
  private static LatencyHistogram of(int requests, long micros) {
    LatencyHistogram histogram = new LatencyHistogram();
    for (int i = 0; i < requests; i++) {
      histogram.record(micros);
    }
    return histogram;
  }

  @Test
  void isAccurateAtEveryScale() {
    for (long micros = 1_000_000_000; micros > 0; micros = micros * 9 / 10) {
      assertThat(of(1, micros).percentile(50))
          .as("The median of one request of %d microseconds", micros)
          .isCloseTo(micros, withinPercentage(10));
    }
  }

  @Test
  void findsThePercentilesOfTwoServers() {
    LatencyHistogram both = of(98, 1_000);
    both.add(of(2, 500_000));

    assertThat(both.percentile(98))
        .as("98 of 100 requests were fast, so P98 is still fast")
        .isCloseTo(1_000, withinPercentage(10));
    assertThat(both.percentile(99)).isCloseTo(500_000, withinPercentage(10));
    assertThat(both.percentile(100)).isCloseTo(500_000, withinPercentage(10));
  }

  @Test
  void roundsTheRankUp() {
    LatencyHistogram histogram = of(1, 100);
    histogram.record(10_000);
    histogram.record(1_000_000);

    assertThat(histogram.percentile(1))
        .as("P1 of three requests is the fastest one")
        .isCloseTo(100, withinPercentage(10));
    assertThat(histogram.percentile(34))
        .as("One of three requests is less than 34 percent, so P34 is the second one")
        .isCloseTo(10_000, withinPercentage(10));
  }

  @Test
  void addsTheCountsOfEqualLatenciesAndLeavesTheOtherHistogramAlone() {
    LatencyHistogram sum = of(30, 1_000);
    LatencyHistogram other = of(30, 1_000);
    other.add(of(40, 500_000));

    sum.add(other);

    assertThat(sum.percentile(60))
        .as("Each server had 30 fast requests, which are 60 of 100 together")
        .isCloseTo(1_000, withinPercentage(10));
    assertThat(other.percentile(50))
        .as("The other server still has 40 slow requests of 70")
        .isCloseTo(500_000, withinPercentage(10));
  }

  @Test
  void keepsAllStateInItsCounts() {
    LatencyHistogram copy = new LatencyHistogram();
    System.arraycopy(of(5, 3_000).counts, 0, copy.counts, 0, copy.counts.length);

    assertThat(copy.percentile(100))
        .as("A histogram with the same counts has the same percentiles")
        .isCloseTo(3_000, withinPercentage(10));
  }
}
