package io.ashlar.capacity;

import static io.ashlar.capacity.DataUnit.GIGABYTE;
import static io.ashlar.capacity.DataUnit.PETABYTE;
import static io.ashlar.capacity.DataUnit.TERABYTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

/** The results of the micro-blog, computed with plain Java methods. */
class CalculatorsTest {
  private static final Offset<Double> CENT = within(0.005);
  private static final Duration YEARS = Duration.ofDays(5 * 365);

  private final Rate reads = Traffic.average(200e6, 100);
  private final Rate peakReads = Traffic.peak(200e6, 100, 3);
  private final Rate peakWrites = Traffic.peak(200e6, 2, 3);

  @Test
  void findsAverageAndPeakLoad() {
    assertThat(reads.perSecond()).isCloseTo(231_481.48, CENT);
    assertThat(peakReads.perSecond()).isCloseTo(694_444.44, CENT);
    assertThat(Traffic.average(200e6, 2).perSecond()).isCloseTo(4_629.63, CENT);
    assertThat(peakWrites.perSecond()).isCloseTo(13_888.9, within(0.05));
    assertThat(Traffic.average(1e6, 20).perSecond()).isCloseTo(231.48, CENT);
    assertThat(Traffic.peak(1e6, 20, 3).perSecond()).isCloseTo(694.44, CENT);
    assertThat(Traffic.transactions(Rate.perSecond(900), 3)).isEqualTo(Rate.perSecond(300));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Traffic.peak(1e6, 20, 0.5))
        .withMessageContaining("peakFactor=0.5");
  }

  @Test
  void solvesLittlesLawForEachQuantity() {
    Duration time = Duration.ofMillis(100);

    assertThat(LittlesLaw.inFlight(Rate.perSecond(1_000), time)).isEqualTo(100);
    assertThat(LittlesLaw.rate(100, time).perSecond()).isCloseTo(1_000, within(1e-9));
    assertThat(LittlesLaw.time(100, Rate.perSecond(1_000))).isEqualTo(time);
  }

  @Test
  void addsUpStorageWithCopiesAndGrowth() {
    DataRate posts = DataSize.of(200, GIGABYTE).per(Duration.ofDays(1));
    DataRate images = DataSize.of(16, TERABYTE).per(Duration.ofDays(1));

    assertThat(Storage.needed(posts, YEARS, 1).in(TERABYTE)).isCloseTo(365, within(1e-9));
    assertThat(Storage.needed(posts.plus(images), YEARS, 3).in(PETABYTE))
        .isCloseTo(88.695, within(1e-9));
    // Half as much again each year: 1 + 1.5 + 2.25 years of the first.
    assertThat(Storage.needed(posts, Duration.ofDays(3 * 365), 1, Percent.of(50)).in(TERABYTE))
        .isCloseTo(4.75 * 73, within(1e-9));
    assertThatIllegalArgumentException().isThrownBy(() -> Storage.needed(posts, YEARS, 0.5));
  }

  @Test
  void countsMachines() {
    Rate server = Rate.perSecond(1_000);
    Rate replica = Rate.perSecond(5_000);
    DataSize node = DataSize.of(256, GIGABYTE);

    assertThat(Fleet.servers(peakReads, server)).isEqualTo(695);
    assertThat(Fleet.servers(peakReads.plus(peakWrites), server)).isEqualTo(709);
    assertThat(Fleet.databaseReplicas(peakReads, Percent.of(0), replica)).isEqualTo(139);
    assertThat(Fleet.databaseReplicas(peakReads, Percent.of(80), replica)).isEqualTo(28);
    assertThat(Fleet.databasePrimaries(peakWrites, Rate.perSecond(1_500))).isEqualTo(10);
    assertThat(Fleet.cacheNodes(DataSize.of(365, TERABYTE), Percent.of(20), node)).isEqualTo(286);
  }

  /** Fails if `whole` is `Math.ceil`: 0.7 / 0.1 is 6.999999999999999, 0.3 / 0.1 the other way. */
  @Test
  void ignoresFloatingPointErrorWhenRoundingUp() {
    assertThat(Fleet.whole(700.0000000001)).isEqualTo(700);
    assertThat(Fleet.whole(700.001)).isEqualTo(701);
    assertThat(Fleet.whole(0)).isZero();
    assertThat(Fleet.servers(Rate.perSecond(4.2), Rate.perSecond(0.7 * 2), Percent.of(30)))
        .isEqualTo(10);
    assertThat(Math.ceil(1.1 * 1.1 / 1.21 * 100)).as("the noise exists").isEqualTo(101);
    assertThat(Fleet.whole(1.1 * 1.1 / 1.21 * 100)).isEqualTo(100);
  }

  @Test
  void rejectsATargetUtilizationOfAHundredPercent() {
    Rate load = Rate.perSecond(7_000);
    Rate limit = Rate.perSecond(1_000);

    assertThat(Fleet.servers(load, limit, Percent.of(70))).isEqualTo(10);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Fleet.servers(load, limit, Percent.of(100)))
        .withMessageContaining("target=100 %")
        .withMessageContaining("grows without bound");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Fleet.servers(load, limit, Percent.of(0)));
  }

  @Test
  void sizesACacheByItsWorkingSet() {
    DataSize all = DataSize.of(29.565, PETABYTE);
    DataSize node = DataSize.of(256, GIGABYTE);

    assertThat(all.times(0.2).in(PETABYTE)).isCloseTo(5.913, within(1e-9));
    assertThat(all.times(0.2).times(0.2).in(PETABYTE)).as("20 % twice").isCloseTo(1.18, CENT);
    assertThat(Fleet.cacheNodes(all, Percent.of(20), node)).isEqualTo(23_098);
    assertThat(Fleet.cacheNodes(all, Percent.of(100), node)).isEqualTo(115_489);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Fleet.cacheNodes(all, Percent.of(101), node));
  }

  @Test
  void namesThePercentileEstimator() {
    double[] sample = IntStream.rangeClosed(1, 100).asDoubleStream().toArray();

    assertThat(percentiles(PercentileEstimator.NEAREST_RANK, sample)).containsExactly(50, 95, 99);
    assertThat(percentiles(PercentileEstimator.R6, sample))
        .containsExactly(new double[] {50.5, 95.95, 99.99}, within(1e-9));
    assertThat(percentiles(PercentileEstimator.R7, sample))
        .containsExactly(new double[] {50.5, 95.05, 99.01}, within(1e-9));
  }

  @Test
  void readsPercentilesFromSmallAndUnsortedSamples() {
    double[] sample = {30, 10, 20};

    for (PercentileEstimator estimator : PercentileEstimator.values()) {
      assertThat(estimator.percentile(sample, Percent.of(0))).isEqualTo(10);
      assertThat(estimator.percentile(sample, Percent.of(50))).isEqualTo(20);
      assertThat(estimator.percentile(sample, Percent.of(100))).isEqualTo(30);
    }
    assertThat(sample).containsExactly(30, 10, 20);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PercentileEstimator.R7.percentile(new double[0], Percent.of(50)));
  }

  @Test
  void showsThatEqualMeansHideDifferentTails() {
    double[] steady = new double[100];
    Arrays.fill(steady, 10);
    double[] spiky = new double[100];
    Arrays.fill(spiky, 800 / 98.0);
    Arrays.fill(spiky, 98, 100, 100);

    assertThat(Arrays.stream(steady).average().orElseThrow())
        .isCloseTo(Arrays.stream(spiky).average().orElseThrow(), within(1e-9));
    Percent p99 = Percent.of(99);
    assertThat(
            PercentileEstimator.NEAREST_RANK.percentile(spiky, p99)
                / PercentileEstimator.NEAREST_RANK.percentile(steady, p99))
        .isEqualTo(10);
  }

  /** Two hosts whose averaged P99 belongs to no request that was made. */
  @Test
  void joinsSamplesInsteadOfAveragingPercentiles() {
    Random random = new Random(7);
    double[] fast = random.doubles(9_900, 1, 2).toArray();
    double[] slow = random.doubles(100, 900, 1_000).toArray();
    double[] joined = new double[10_000];
    System.arraycopy(fast, 0, joined, 0, fast.length);
    System.arraycopy(slow, 0, joined, fast.length, slow.length);

    Percent p99 = Percent.of(99);
    PercentileEstimator nearest = PercentileEstimator.NEAREST_RANK;
    double averaged = (nearest.percentile(fast, p99) + nearest.percentile(slow, p99)) / 2;

    assertThat(nearest.percentile(joined, p99)).isLessThan(2);
    assertThat(averaged).isGreaterThan(450);
  }

  @Test
  void listsLatencyNumbers() {
    assertThat(LatencyNumber.L1_CACHE.nanos()).isEqualTo(0.5);
    assertThat(LatencyNumber.MEMORY.nanos()).isEqualTo(100);
    assertThat(LatencyNumber.SSD_READ.nanos()).isEqualTo(16_000);
    assertThat(LatencyNumber.ROUND_TRIP.nanos()).isEqualTo(500_000);
    assertThat(LatencyNumber.values())
        .isSortedAccordingTo((a, b) -> Double.compare(a.nanos(), b.nanos()));
  }

  private static double[] percentiles(PercentileEstimator estimator, double[] sample) {
    return new double[] {
      estimator.percentile(sample, Percent.of(50)),
      estimator.percentile(sample, Percent.of(95)),
      estimator.percentile(sample, Percent.of(99))
    };
  }
}
