package io.ashlar.capacity.generated;

import static io.ashlar.capacity.generated.Oracles.assertClose;
import static io.ashlar.capacity.generated.Oracles.magnitude;
import static io.ashlar.capacity.generated.Oracles.oneOf;
import static io.ashlar.capacity.generated.Oracles.seconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.capacity.DataRate;
import io.ashlar.capacity.DataSize;
import io.ashlar.capacity.DataUnit;
import io.ashlar.capacity.Fleet;
import io.ashlar.capacity.LatencyNumber;
import io.ashlar.capacity.LittlesLaw;
import io.ashlar.capacity.Money;
import io.ashlar.capacity.Percent;
import io.ashlar.capacity.PercentileEstimator;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.Storage;
import io.ashlar.capacity.Traffic;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the quantities and the arithmetic of an estimate with integers and brute force. */
@Tag("generated")
class EstimateModelTest {
  private static final int CASES = 100;
  private static final String PREFIXES = " kMGTPEZY";

  @Seeds(value = 20, quick = 3)
  void equalSizesInDifferentUnitsGiveEqualResults(SeededRandom random) {
    for (DataUnit unit : DataUnit.values()) {
      for (DataUnit other : DataUnit.values()) {
        double amount = random.nextInt(4) == 0 ? 1 : random.nextDouble(1, 999);
        double bytes = amount * bytesOf(unit);
        double factor = magnitude(random, 1e-3, 1e3);
        DataSize size = DataSize.of(amount, unit);
        DataSize second = DataSize.of(factor, other);
        double secondBytes = factor * bytesOf(other);

        assertThat(unit.bytes()).isEqualTo(bytesOf(unit));
        assertThat(unit.isBinary()).isEqualTo(unit.name().contains("BIBYTE"));
        assertThat(size.toString()).endsWith(" " + unit.symbol());
        assertClose(size.bytes(), bytes);
        assertClose(size.in(other), bytes / bytesOf(other));
        assertClose(DataSize.of(size.in(other), other).bytes(), bytes);
        assertClose(size.dividedBy(second), bytes / secondBytes);
        assertSize(size, bytes, unit.isBinary());
        assertSize(size.times(factor), bytes * factor, unit.isBinary());
        assertSize(size.plus(second), bytes + secondBytes, unit.isBinary() && other.isBinary());
        assertOrder(size.compareTo(second), bytes, secondBytes);
        DataSize same = DataSize.of(bytesOf(other), unit);
        DataSize mirrored = DataSize.of(bytesOf(unit), other);
        assertThat(same.compareTo(mirrored)).isZero();
        assertThat(same.equals(mirrored)).isEqualTo(unit.isBinary() == other.isBinary());
        assertThat(size).isEqualTo(size.times(1)).isNotEqualTo(size.times(2));
        assertThat(size).hasSameHashCodeAs(size.times(1));
      }
      assertThat(DataSize.of(-0.0, unit)).hasSameHashCodeAs(DataSize.of(0, unit));
    }
  }

  @Seeds(value = 20, quick = 3)
  void decimalArgumentsMeanWhatTheySay(SeededRandom random) {
    for (int i = 0; i < CASES; i++) {
      int thousandths = random.nextInt(1, 1_000_000);
      double amount = thousandths / 1_000.0;
      assertThat(DataSize.of(amount, DataUnit.MEGABYTE))
          .isEqualTo(DataSize.of(thousandths, DataUnit.KILOBYTE));
      assertThat(DataSize.kilobytes(amount)).isEqualTo(DataSize.of(amount, DataUnit.KILOBYTE));
      assertThat(DataSize.megabytes(amount)).isEqualTo(DataSize.of(amount, DataUnit.MEGABYTE));
      assertThat(DataSize.gigabytes(amount)).isEqualTo(DataSize.of(amount, DataUnit.GIGABYTE));
      assertThat(DataSize.terabytes(amount)).isEqualTo(DataSize.of(amount, DataUnit.TERABYTE));
      assertThat(DataSize.petabytes(amount)).isEqualTo(DataSize.of(amount, DataUnit.PETABYTE));
      assertThat(Percent.of(amount)).isEqualTo(new Percent(thousandths / 100_000.0));
    }
    // The exact rank of this percentile is only 0.0001 above a whole number.
    int size = random.nextInt(10, 20) * 10_000 - 1;
    double[] ranks = new double[size];
    Arrays.setAll(ranks, index -> index + 1);
    assertThat(PercentileEstimator.NEAREST_RANK.percentile(ranks, Percent.of(99.99)))
        .isEqualTo((size * 9_999L + 9_999) / 10_000);
  }

  @Seeds(value = 20, quick = 3)
  void ratesAndBandwidthsFollowTheirDefinitions(SeededRandom random) {
    for (int i = 0; i < CASES; i++) {
      double a = magnitude(random, 1e-6, 1e12);
      double b = random.nextBoolean() ? magnitude(random, 1e-6, 1e9) : a * (1 + 1e-9);
      Duration time = Duration.ofNanos((long) magnitude(random, 1, 1e18));
      double t = seconds(time);
      Rate rate = Rate.perSecond(a);
      DataRate link = DataRate.ofBytesPerSecond(a);
      DataSize size = DataSize.of(b, DataUnit.BYTE);

      assertClose(Rate.of(a, time).perSecond(), a / t);
      assertClose(rate.plus(Rate.perSecond(b)).perSecond(), a + b);
      assertClose(rate.times(b).perSecond(), a * b);
      assertClose(rate.times(time), a * t);
      assertClose(rate.times(size).bytesPerSecond(), a * b);
      assertClose(rate.dividedBy(Rate.perSecond(b)), a / b);
      assertOrder(rate.compareTo(Rate.perSecond(b)), a, b);
      assertPrinted(rate.toString().replace("/s", ""), a);

      assertClose(link.bitsPerSecond(), 8 * a);
      assertThat(DataRate.ofBitsPerSecond(8 * a)).isEqualTo(link);
      assertClose(link.plus(new DataRate(b)).bytesPerSecond(), a + b);
      assertClose(link.times(b).bytesPerSecond(), a * b);
      assertSize(link.times(time), a * t, false);
      assertClose(link.dividedBy(size).perSecond(), a / b);
      assertClose(link.dividedBy(new DataRate(b)), a / b);
      assertOrder(link.compareTo(new DataRate(b)), a, b);
      assertScaled(link.toString(), "bps", 1000, 8 * a);
      assertClose(size.times(rate).bytesPerSecond(), a * b);
      assertClose(size.per(time).bytesPerSecond(), b / t);

      assertClose(LittlesLaw.inFlight(rate, time), a * t);
      assertClose(LittlesLaw.rate(b, time).perSecond(), b / t);
      assertClose(LittlesLaw.time(b, rate), b / a);

      double peakFactor = random.nextDouble(1, 10);
      assertClose(Traffic.average(a, b).times(Duration.ofDays(1)), a * b);
      assertClose(Traffic.peak(a, b, peakFactor).times(Duration.ofDays(1)), a * b * peakFactor);
      assertClose(Traffic.transactions(rate, b).perSecond(), a / b);

      double share = random.nextDouble(0, 100);
      assertClose(Percent.of(b).fraction(), b / 100);
      assertClose(Percent.of(b).times(-a), -a * b / 100);
      assertClose(Percent.of(share).rest().fraction(), 1 - share / 100);
      assertOrder(Percent.of(a).compareTo(Percent.of(b)), a, b);
      assertPrinted(Percent.of(share).toString().replace(" %", ""), share);
      double gap = magnitude(random, 1e-8, 0.09);
      String nines = Percent.of(100 - gap).toString().replace(" %", "");
      assertClose(100 - Double.parseDouble(nines), gap, 0.0051, 0);
    }
    assertThat(Rate.perSecond(-0.0)).isEqualTo(Rate.perSecond(0));
    assertThat(new DataRate(-0.0)).isEqualTo(new DataRate(0));
    assertThat(new Percent(-0.0)).isEqualTo(Percent.of(0));
  }

  @Seeds(value = 20, quick = 3)
  void storageIsTheSumOfItsDays(SeededRandom random) {
    for (int i = 0; i < CASES; i++) {
      double perDay = magnitude(random, 1, 1e15);
      int days = random.nextBoolean() ? 365 * random.nextInt(8) : random.nextInt(3_000);
      int hours = random.nextBoolean() ? 0 : random.nextInt(24);
      double copies = oneOf(random, List.of(1.0, 1.5, 3.0));
      double growth = oneOf(random, List.of(0.0, 1e-17, 1e-9, random.nextDouble(3)));
      double sum = 0;
      double today = perDay;
      for (int day = 1; day <= days; day++) {
        sum += today;
        today *= day % 365 == 0 ? 1 + growth : 1;
      }
      sum += today * hours / 24;
      DataRate written = new DataRate(perDay / 86_400);
      Duration kept = Duration.ofDays(days).plusHours(hours);

      assertClose(Storage.needed(written, kept, copies, new Percent(growth)).bytes(), sum * copies);
      assertClose(
          Storage.needed(written, kept, copies).bytes(), perDay * (days + hours / 24.0) * copies);
    }
  }

  @Seeds(value = 20, quick = 3)
  void fleetsAreTheSmallestThatSuffice(SeededRandom random) {
    for (int i = 0; i < CASES * 5; i++) {
      long limit = random.nextLong(1, 100);
      long percent = random.nextLong(1, 100);
      // Most loads fill a whole number of machines exactly, or miss that by one.
      long unit = oneOf(random, List.of(1L, limit, limit * percent, limit * 100));
      long load = Math.max(0, unit * random.nextInt(500) + random.nextInt(-1, 2));
      double scale = oneOf(random, List.of(1.0, 0.1, 1 / 86_400.0, 1e6 / 7));
      Rate rate = Rate.perSecond((double) load * scale);
      Rate each = Rate.perSecond((double) limit * scale);
      Percent share = Percent.of((double) percent);
      DataSize data = DataSize.of((double) load, DataUnit.GIBIBYTE);
      DataSize node = DataSize.of((double) limit * 1024, DataUnit.MEBIBYTE);
      DataRate bandwidth = DataRate.ofBytesPerSecond((double) load * scale);
      DataRate link = DataRate.ofBitsPerSecond((double) limit * 8 * scale);

      assertSmallest(Fleet.servers(rate, each), limit, load);
      assertSmallest(Fleet.servers(data, node), limit, load);
      assertSmallest(Fleet.servers(data, node, share), limit * percent, load * 100);
      assertSmallest(Fleet.servers(bandwidth, link), limit, load);
      assertSmallest(Fleet.servers(bandwidth, link, share), limit * percent, load * 100);
      assertSmallest(Fleet.databasePrimaries(rate, each), limit, load);
      assertSmallest(Fleet.servers(rate, each, share), limit * percent, load * 100);
      assertSmallest(
          Fleet.databaseReplicas(rate, share, each), limit * 100, load * (100 - percent));
      assertSmallest(Fleet.cacheNodes(data, share, node), limit * 100, load * percent);

      int zones = random.nextInt(2, 9);
      long machines = (long) magnitude(random, 0.5, 1e15);
      long total = Fleet.withSpareZone(machines, zones);
      assertThat(total % zones).isZero();
      assertSmallest(total / zones, zones - 1, machines);

      double whole = Math.floor(magnitude(random, 1, 1e12));
      double noise = Math.min(whole * 1e-9, 1e-3);
      assertThat(Fleet.whole(whole - 0.4)).isEqualTo(whole);
      assertThat(Fleet.whole(whole + noise * 0.7)).isEqualTo(whole);
      assertThat(Fleet.whole(whole + noise * 1.4)).isEqualTo(whole + 1);
      assertThat(Fleet.whole(-whole + noise * 0.7)).isEqualTo(-whole);
      assertThat(Fleet.whole(magnitude(random, 1e-30, 1))).isEqualTo(1);
      assertThat(Fleet.servers(Rate.perSecond(whole), Rate.perSecond(1))).isEqualTo((long) whole);
    }
    assertThat(Double.toString(Fleet.whole(-0.5))).isEqualTo("0.0");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Fleet.servers(Rate.perSecond(1e16), Rate.perSecond(1)));
  }

  @Seeds(value = 20, quick = 3)
  void percentilesFollowTheirDefinitions(SeededRandom random) {
    for (int i = 0; i < 10; i++) {
      int size = oneOf(random, List.of(1, 2, 100, random.nextInt(3, 60)));
      double[] sample = new double[size];
      Arrays.setAll(sample, index -> random.nextInt(-500, 500));
      double[] original = sample.clone();
      double[] sorted = Arrays.stream(sample).sorted().toArray();
      for (int percent = 0; percent <= 100; percent++) {
        Percent p = Percent.of(percent);
        int rank = 1;
        while (rank * 100 < percent * size) {
          rank++;
        }
        assertClose(PercentileEstimator.NEAREST_RANK.percentile(sample, p), sorted[rank - 1]);
        double r6 = atRank(sorted, (size + 1) * percent);
        double r7 = atRank(sorted, (size - 1) * percent + 100);
        assertClose(PercentileEstimator.R6.percentile(sample, p), r6, 0, 1e-9);
        assertClose(PercentileEstimator.R7.percentile(sample, p), r7, 0, 1e-9);
      }
      assertThat(sample).isEqualTo(original);
    }
  }

  @Seeds(value = 20, quick = 3)
  void moneyAgreesWithIntegers(SeededRandom random) {
    for (int i = 0; i < CASES; i++) {
      int digits = oneOf(random, List.of(0, 2, 3));
      String currency = digits == 0 ? "JPY" : digits == 2 ? "USD" : "KWD";
      // In tenths of the minor unit, so that every tenth amount is a tie.
      long a = (long) magnitude(random, 1, 1e17) * (random.nextBoolean() ? 1 : -1);
      long b = random.nextLong(1, 1_000_000);
      Money first = Money.of(BigDecimal.valueOf(a, digits + 1).toPlainString(), currency);
      Money second = Money.of(BigDecimal.valueOf(b, digits + 1).toPlainString(), currency);
      long minor = Math.floorDiv(a + 5, 10);
      minor -= Math.floorMod(a, 10) == 5 ? Math.floorMod(minor, 2) : 0;
      BigDecimal product = BigDecimal.valueOf(a, digits + 1).multiply(BigDecimal.valueOf(b, 3));

      assertThat(first.currency().getCurrencyCode()).isEqualTo(currency);
      assertThat(first.plus(second).amount()).isEqualTo(BigDecimal.valueOf(a + b, digits + 1));
      assertThat(first.minus(second).amount()).isEqualTo(BigDecimal.valueOf(a - b, digits + 1));
      assertThat(first.times(BigDecimal.valueOf(b, 3)).amount()).isEqualByComparingTo(product);
      assertThat(first.times((double) b / 1000).amount()).isEqualByComparingTo(product);
      assertClose(first.dividedBy(second), (double) a / (double) b);
      assertClose(second.dividedBy(first), (double) b / (double) a);
      assertThat(first.rounded().amount()).isEqualTo(BigDecimal.valueOf(minor, digits));
      String text =
          String.format(Locale.ROOT, "%,." + digits + "f", BigDecimal.valueOf(minor, digits));
      assertThat(first).hasToString(currency + " " + text);
      assertOrder(first.compareTo(second), (double) a, (double) b);
      Money padded = first.times(new BigDecimal("1.00"));
      assertThat(first).isEqualTo(padded).hasSameHashCodeAs(padded);
      assertThat(first).isNotEqualTo(first.plus(second));
      assertThat(first).isNotEqualTo(Money.of(first.amount().toString(), "EUR"));
    }
    assertThat(Money.of("12.5", "XAU")).hasToString("XAU 12");
  }

  @Test
  void latencyNumbersAreThePublishedOnes() {
    assertThat(Arrays.stream(LatencyNumber.values()).mapToDouble(LatencyNumber::nanos).toArray())
        .containsExactly(0.5, 5, 7, 25, 100, 8e3, 16e3, 5e5, 1e7, 15e7);
    assertThat(Arrays.stream(LatencyNumber.values()).map(LatencyNumber::title))
        .doesNotHaveDuplicates();
  }

  private static double bytesOf(DataUnit unit) {
    int power = Math.max(0, "BKMGTPE".indexOf(unit.name().charAt(0)));
    return Math.pow(unit.name().contains("BIBYTE") ? 1024 : 1000, power);
  }

  private static double atRank(double[] sorted, int hundredths) {
    int rank = hundredths / 100;
    double below = sorted[Math.min(Math.max(rank, 1), sorted.length) - 1];
    double above = sorted[Math.min(rank + 1, sorted.length) - 1];
    return (below * (100 - hundredths % 100) + above * (hundredths % 100)) / 100;
  }

  private static void assertSmallest(long machines, long each, long load) {
    assertThat(machines * each).isGreaterThanOrEqualTo(load).isLessThan(load + each);
  }

  private static void assertOrder(int comparison, double left, double right) {
    assertThat(Integer.signum(comparison)).isEqualTo((int) Math.signum(left - right));
  }

  private static void assertSize(DataSize size, double bytes, boolean binary) {
    assertClose(size.bytes(), bytes);
    if (bytes >= 1024 && bytes < 1e26) {
      String text = binary ? size.toString().replace('K', 'k') : size.toString();
      assertScaled(text, binary ? "iB" : "B", binary ? 1024 : 1000, bytes);
    }
  }

  /** The text must be in the largest unit that does not exceed the value. */
  private static void assertScaled(String text, String unit, double step, double value) {
    int power = 0;
    while (value >= Math.pow(step, power + 1)) {
      power++;
    }
    String suffix = " " + (PREFIXES.charAt(power) + unit).strip();
    assertThat(text).endsWith(suffix);
    assertPrinted(text.replace(suffix, ""), value / Math.pow(step, power));
  }

  /** The text must be the value, rounded to five digits or to a whole number. */
  private static void assertPrinted(String text, double value) {
    assertThat(text).matches("\\d{1,3}(,\\d{3})*(\\.\\d*[1-9])?|\\d\\.\\d{3}e[-+]\\d+");
    double lastDigit = Math.pow(10, Math.floor(Math.log10(value)) - (value < 1e-4 ? 3 : 4));
    double printed = Double.parseDouble(text.replace(",", ""));
    assertClose(printed, value, 1e-12, Math.min(1, lastDigit) / 2);
  }
}
