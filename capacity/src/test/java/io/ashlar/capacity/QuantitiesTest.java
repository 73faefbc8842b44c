package io.ashlar.capacity;

import static io.ashlar.capacity.DataUnit.GIBIBYTE;
import static io.ashlar.capacity.DataUnit.GIGABYTE;
import static io.ashlar.capacity.DataUnit.KILOBYTE;
import static io.ashlar.capacity.DataUnit.MEGABYTE;
import static io.ashlar.capacity.DataUnit.PETABYTE;
import static io.ashlar.capacity.DataUnit.TERABYTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import java.math.BigDecimal;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuantitiesTest {
  private static final Duration DAY = Duration.ofDays(1);

  @Test
  void distinguishesGigabytesFromGibibytes() {
    DataSize decimal = DataSize.of(256, GIGABYTE);
    DataSize binary = DataSize.of(256, GIBIBYTE);

    assertThat(binary.dividedBy(decimal)).isCloseTo(1.073741824, within(1e-12));
    assertThat(decimal).hasToString("256 GB").isLessThan(binary).isNotEqualTo(binary);
    assertThat(binary).hasToString("256 GiB");
    assertThat(binary.in(GIGABYTE)).isCloseTo(274.877906944, within(1e-9));
    assertThat(binary.plus(decimal)).hasToString("530.88 GB");
    assertThat(binary.plus(binary)).hasToString("512 GiB").isEqualTo(binary.times(2));
    assertThat(binary.plus(binary)).hasSameHashCodeAs(binary.times(2));
  }

  @Test
  void distinguishesBitsFromBytes() {
    DataRate link = DataRate.ofBitsPerSecond(1e9);

    assertThat(link.dividedBy(DataSize.of(1, MEGABYTE)).perSecond()).isEqualTo(125);
    assertThat(link.bytesPerSecond()).isEqualTo(125e6);
    assertThat(link).hasToString("1 Gbps");
    assertThat(DataRate.ofBytesPerSecond(187.5e6)).hasToString("1.5 Gbps");
  }

  @ParameterizedTest
  @EnumSource(DataUnit.class)
  void printsEachUnitWithItsSymbol(DataUnit unit) {
    assertThat(DataSize.of(1, unit)).hasToString("1 " + unit.symbol());
    assertThat(DataSize.of(3, unit).in(unit)).isEqualTo(3);
  }

  @Test
  void multipliesAndDividesWithUnits() {
    Rate images = Rate.of(80e6, DAY);
    DataRate traffic = images.times(DataSize.of(200, KILOBYTE));

    assertThat(traffic.times(DAY).in(TERABYTE)).isCloseTo(16, within(1e-9));
    assertThat(traffic.times(DAY).per(DAY).dividedBy(traffic)).isCloseTo(1, within(1e-12));
    assertThat(images.times(DAY)).isCloseTo(80e6, within(1e-6));
    assertThat(images.plus(images)).isEqualTo(images.times(2)).isGreaterThan(images);
    assertThat(images.dividedBy(images)).isEqualTo(1);
    assertThat(traffic.plus(traffic)).isEqualTo(traffic.times(2)).isGreaterThan(traffic);
    assertThat(Rate.perSecond(231_481.48)).hasToString("231,481/s");
    assertThat(DataSize.of(29.2, PETABYTE)).hasToString("29.2 PB");
  }

  @ParameterizedTest
  @ValueSource(doubles = {-1, Double.NaN, Double.POSITIVE_INFINITY})
  void rejectsInvalidValues(double value) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Rate.perSecond(value))
        .withMessageContaining("perSecond=" + value);
    assertThatIllegalArgumentException().isThrownBy(() -> DataSize.of(value, GIGABYTE));
    assertThatIllegalArgumentException().isThrownBy(() -> DataRate.ofBytesPerSecond(value));
    assertThatIllegalArgumentException().isThrownBy(() -> Percent.of(value));
  }

  @Test
  void rejectsDivisionByZero() {
    Rate none = Rate.perSecond(0);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> none.dividedBy(none))
        .withMessage("part=0.0, must be finite and above 0");
    assertThatIllegalArgumentException().isThrownBy(() -> Rate.of(1, Duration.ZERO));
  }

  @Test
  void keepsMoneyExactUntilItIsRounded() {
    Money price = Money.of("0.023", "USD");

    assertThat(price.times(0.1).times(new BigDecimal(10))).isEqualByComparingTo(price);
    assertThat(price.plus(price).minus(price)).isEqualTo(price);
    assertThat(price.times(1_000_000)).hasToString("USD 23,000.00");
    assertThat(Money.of("0.125", "USD").rounded().amount()).isEqualTo("0.12");
    assertThat(Money.of("3", "JPY").dividedBy(Money.of("2", "JPY"))).isEqualTo(1.5);
    assertThat(Money.of("1234.5", "JPY")).hasToString("JPY 1,234");
  }

  @Test
  void rejectsMixedCurrencies() {
    Money dollars = Money.of("1", "USD");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> dollars.plus(Money.of("1", "EUR")))
        .withMessageContaining("USD and EUR");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> dollars.dividedBy(Money.of("0", "USD")))
        .withMessageContaining("must not be zero");
  }

  @Test
  void printsSharesInPercent() {
    Percent late = new Percent(1 - Math.pow(0.99, 100));

    assertThat(late).hasToString("63.397 %").isGreaterThan(Percent.of(63));
    assertThat(Percent.of(80).rest().fraction()).isCloseTo(0.2, within(1e-15));
    assertThat(Percent.of(20).times(50)).isEqualTo(10);
    assertThatIllegalArgumentException().isThrownBy(() -> Percent.of(120).rest());
  }
}
