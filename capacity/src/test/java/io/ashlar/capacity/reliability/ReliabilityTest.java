package io.ashlar.capacity.reliability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReliabilityTest {
  private static final Availability TWO_NINES = Availability.ofPercent(99);
  private static final Duration MONTH = Duration.ofDays(30);

  @Test
  void multipliesAvailabilitiesInSeries() {
    Availability chain = Availability.series(List.of(TWO_NINES, TWO_NINES, TWO_NINES));

    assertThat(chain.percent()).isCloseTo(97.0299, within(1e-9));
    assertThat(chain).hasToString("97.03 %").isLessThan(TWO_NINES);
    assertThat(Availability.series(List.of())).isEqualTo(Availability.ALWAYS);
    assertThat(Availability.series(List.of(new Availability(1), TWO_NINES)))
        .isEqualTo(new Availability(1));
  }

  @Test
  void countsNinesOfReplicas() {
    Availability pair = Availability.parallel(2, TWO_NINES, Availability.ALWAYS);

    assertThat(pair).hasToString("99.99 %");
    assertThat(Availability.parallel(6, TWO_NINES, Availability.ALWAYS).unavailability())
        .isCloseTo(1e-12, withinPercentage(1e-6));
    assertThat(Availability.atLeast(2, 3, TWO_NINES, Availability.ALWAYS).unavailability())
        .isCloseTo(3 * 0.0001 * 0.99 + 0.000001, within(1e-15));
    assertThat(Availability.atLeast(3, 3, TWO_NINES, Availability.ALWAYS).percent())
        .isCloseTo(97.0299, within(1e-9));
    assertThat(Availability.atLeast(990, 1_000, TWO_NINES, Availability.ALWAYS).percent())
        .isCloseTo(58.3, within(0.1));
  }

  /** Fails if `shared` is ignored: ten machines of one zone then have twenty nines. */
  @Test
  void sharedDependenciesCapAvailability() {
    Availability zone = Availability.ofPercent(99.9);

    Availability sameZone = Availability.parallel(10, TWO_NINES, zone);
    Availability twoZones =
        Availability.parallel(2, Availability.parallel(5, TWO_NINES, zone), Availability.ALWAYS);

    assertThat(sameZone.percent()).isCloseTo(99.9, within(1e-9));
    assertThat(twoZones.percent()).isCloseTo(99.9999, within(1e-7));
    assertThat(Availability.parallel(2, Availability.ALWAYS, zone)).isEqualTo(zone);
  }

  @Test
  void computesTheAllowedDowntime() {
    ErrorBudget budget = new ErrorBudget(Availability.ofPercent(99.9), MONTH);

    assertThat(budget.allowed()).isEqualTo(Duration.ofSeconds(43 * 60 + 12));
    assertThat(budget.left(Duration.ofMinutes(50))).isNegative();
    assertThat(budget.burnRate(0.0144)).isCloseTo(14.4, within(1e-9));
  }

  @Test
  void printsAsManyNinesAsThereAre() {
    assertThat(Availability.ofPercent(99.9975)).hasToString("99.9975 %");
    assertThat(Availability.ofPercent(50)).hasToString("50 %");
    assertThat(Availability.ALWAYS).hasToString("100 %");
  }

  @Test
  void rejectsInvalidArguments() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Availability(-0.1));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new ErrorBudget(TWO_NINES, Duration.ofDays(-1)));
    assertThatIllegalArgumentException().isThrownBy(() -> Availability.ofPercent(101));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Availability.atLeast(4, 3, TWO_NINES, TWO_NINES))
        .withMessageContaining("needed=4");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Availability.atLeast(0, 3, TWO_NINES, TWO_NINES));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new ErrorBudget(Availability.ALWAYS, MONTH));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new ErrorBudget(TWO_NINES, Duration.ZERO));
  }
}
