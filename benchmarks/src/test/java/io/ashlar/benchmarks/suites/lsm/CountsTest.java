package io.ashlar.benchmarks.suites.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ashlar.benchmarks.harness.fork.Schedule;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class CountsTest {
  private static final String ASHLAR = AshlarStore.class.getName();
  private static final long MOMENT = TimeUnit.MILLISECONDS.toNanos(20);

  @Test
  void measuresTheAmplificationOfATree() {
    Map<String, Double> counts =
        new Amplification(200_000, 1_500, new StoreSubject.Settings(false, false, 256 << 10), 0)
            .count(ASHLAR);

    // Half of a value is compressed away, and each entry is written once at least.
    assertThat(counts.get(Amplification.WRITE)).isBetween(0.3, 20.0);
    assertThat(counts.get(Amplification.SPACE)).isBetween(0.9, 5.0);
    assertThat(counts.get(Amplification.ABSENT)).isPositive();
  }

  @Test
  void timesEachWorkload() {
    Map<String, Double> counts = new Workloads(MOMENT).count(ASHLAR);

    assertThat(counts)
        .containsKeys(Workloads.MEAN, Workloads.READ_P99, "a", "b", "c", "d", "e", "f")
        .allSatisfy((name, time) -> assertThat(time).as(name).isPositive());
  }

  @Test
  void timesWorkloadAAlone() {
    assertThat(new Workloads.UpdateHeavy(MOMENT).count(ASHLAR).get(Workloads.UpdateHeavy.TIME))
        .isPositive()
        .isFinite();
  }

  @Test
  void reportsTheRateAndTheSlowestOperationsOfASustainedLoad() {
    Map<String, Double> counts = new SustainedLoad(10_500, Duration.ofNanos(MOMENT)).count(ASHLAR);

    assertThat(counts)
        .containsOnlyKeys(SustainedLoad.RATE, SustainedLoad.P999, SustainedLoad.SLOWEST)
        .allSatisfy((name, value) -> assertThat(value).as(name).isPositive());
  }

  @Test
  void findsARateWithoutASchedule() {
    assertThat(new PutLatency(0, MOMENT, MOMENT).count(ASHLAR))
        .hasEntrySatisfying(Schedule.RATE, rate -> assertThat(rate).isPositive());
  }

  @Test
  void measuresPutsOnASchedule() {
    Map<String, Double> counts = new PutLatency(1_000, MOMENT, MOMENT).count(ASHLAR);

    assertThat(counts.get(PutLatency.P999)).isGreaterThanOrEqualTo(counts.get(PutLatency.MEDIAN));
  }

  @Test
  void comparesFsyncedPutsWithAPlainFile() {
    Map<String, Double> counts = new ForcedPuts(1_000, MOMENT, MOMENT).count(ASHLAR);

    assertThat(counts.get(ForcedPuts.TIMES_PLAIN)).isPositive().isFinite();
  }

  @Test
  void measuresTheAllocationOfAPut() {
    assertThat(new PutAllocation().count(ASHLAR).get(PutAllocation.ALLOCATION))
        .isBetween(0.0, 50.0);
  }

  @Test
  void countsWhatRocksDbWritesAndTakesWhereItsNativeLibraryLoads() {
    Assumptions.assumeTrue(StoreConformanceTest::loadsRocksDb, "no RocksDB for this system");

    Map<String, Double> counts =
        new UnhurriedAmplification(200_000).count(RocksDbStore.class.getName());

    assertThat(counts.get(Amplification.WRITE)).isBetween(0.3, 20.0);
    assertThat(counts.get(Amplification.SPACE)).isBetween(0.9, 5.0);
  }

  @Test
  void acceptsARawLogAsALimit() {
    assertThatCode(() -> new PutConformance().check(RawLog.class.getName()))
        .doesNotThrowAnyException();
  }
}
