package io.ashlar.capacity.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.capacity.Money;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.cost.ScaleComparison.Choice;
import io.ashlar.capacity.cost.ScaleComparison.ScaleOutOptions;
import io.ashlar.capacity.reliability.Availability;
import org.junit.jupiter.api.Test;

class ScaleComparisonTest {
  private static final Availability EACH = Availability.ofPercent(99);
  private static final ScaleOutOptions FREE = new ScaleOutOptions(0, 1, Availability.ALWAYS);
  private static final Rate LOAD = Rate.perSecond(3_000);

  private final Machine large = machine(4_000, "900");
  private final Machine small = machine(1_000, "200");

  @Test
  void comparesThroughputCostAndDowntime() {
    ScaleComparison comparison = ScaleComparison.of(LOAD, large, small, FREE);
    Choice up = comparison.up();
    Choice out = comparison.out();

    assertThat(up.machines()).isEqualTo(1);
    assertThat(up.monthly()).hasToString("USD 900.00");
    assertThat(up.availability().percent()).isCloseTo(99, within(1e-9));
    assertThat(out.machines()).isEqualTo(4);
    assertThat(out.throughput()).isEqualTo(Rate.perSecond(4_000));
    assertThat(out.monthly()).hasToString("USD 800.00");
    // Down while two or more of four are.
    assertThat(out.availability().unavailability()).isCloseTo(6 * 1e-4, within(3e-5));
    assertThat(comparison.breakEven()).contains(Rate.perSecond(3_000));
  }

  /** Red when throughput is the sum of the machines'. */
  @Test
  void accountsForContentionBetweenSmallMachines() {
    ScaleOutOptions contended = new ScaleOutOptions(0.1, 0, Availability.ALWAYS);
    Choice out = ScaleComparison.of(LOAD, large, small, contended).out();

    assertThat(out.machines()).isEqualTo(4);
    assertThat(out.throughput().perSecond()).isCloseTo(4_000 / 1.3, within(1e-9));
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            ScaleComparison.of(
                LOAD, large, small, new ScaleOutOptions(0.5, 0, Availability.ALWAYS)))
        .withMessageContaining("not carried by any number of machines");
  }

  @Test
  void hasNoBreakEvenIfTheLargeMachineIsAlwaysCheaper() {
    assertThat(ScaleComparison.of(LOAD, machine(4_000, "300"), small, FREE).breakEven()).isEmpty();
    assertThat(ScaleComparison.of(LOAD, machine(4_000, "9000"), small, FREE).breakEven())
        .contains(Rate.perSecond(4_000));
  }

  @Test
  void rejectsInvalidComparisons() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ScaleComparison.of(Rate.perSecond(5_000), large, small, FREE))
        .withMessageContaining("exceeds the 4,000/s of the one large machine");
    Machine euros = new Machine(Rate.perSecond(1_000), Money.of("200", "EUR"), EACH);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ScaleComparison.of(LOAD, large, euros, FREE))
        .withMessageContaining("large=USD 900.00, small=EUR 200.00, must have one currency");
    assertThatIllegalArgumentException().isThrownBy(() -> machine(0, "1"));
    assertThatIllegalArgumentException().isThrownBy(() -> machine(1, "0"));
    assertThatIllegalArgumentException().isThrownBy(() -> new ScaleOutOptions(1, 0, EACH));
    assertThatIllegalArgumentException().isThrownBy(() -> new ScaleOutOptions(0, -1, EACH));
  }

  private static Machine machine(double limit, String monthly) {
    return new Machine(Rate.perSecond(limit), Money.of(monthly, "USD"), EACH);
  }
}
