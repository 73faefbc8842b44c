package io.ashlar.capacity.generated;

import static io.ashlar.capacity.generated.Oracles.assertClose;
import static io.ashlar.capacity.generated.Oracles.magnitude;
import static io.ashlar.capacity.generated.Oracles.oneOf;
import static io.ashlar.capacity.generated.Oracles.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.capacity.reliability.Availability;
import io.ashlar.capacity.reliability.ErrorBudget;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Compares availabilities with the distribution of the number of failed members. */
@Tag("generated")
class ReliabilityModelTest {
  @Seeds(value = 20, quick = 3)
  void groupsAgreeWithTheDistributionOfFailures(SeededRandom random) {
    for (int i = 0; i < 100; i++) {
      int members = (int) magnitude(random, 1, i < 3 ? 3_000 : 30);
      int needed = random.nextInt(1, members + 1);
      Availability each = draw(random);
      Availability shared = random.nextBoolean() ? Availability.ALWAYS : draw(random);
      double down = each.unavailability();
      double[] failed = new double[members + 1];
      failed[0] = 1;
      for (int member = 1; member <= members; member++) {
        for (int count = member; count >= 0; count--) {
          failed[count] = failed[count] * (1 - down) + (count == 0 ? 0 : failed[count - 1] * down);
        }
      }
      double tooMany = 0;
      for (int count = members - needed + 1; count <= members; count++) {
        tooMany += failed[count];
      }

      Availability group = Availability.atLeast(needed, members, each, shared);
      Availability replicas = Availability.parallel(members, each, shared);

      assertClose(group.unavailability(), either(shared.unavailability(), tooMany), 1e-8, 1e-290);
      assertClose(
          replicas.unavailability(),
          either(shared.unavailability(), failed[members]),
          1e-8,
          1e-290);
      assertThat(Availability.atLeast(needed, members + 1, each, shared).unavailability())
          .isLessThanOrEqualTo(group.unavailability() * (1 + 1e-8) + 1e-290);
    }
  }

  @Seeds(value = 20, quick = 3)
  void chainsAndBudgetsFollowTheirDefinitions(SeededRandom random) {
    for (int i = 0; i < 100; i++) {
      List<Availability> parts = new ArrayList<>();
      double down = 0;
      for (int part = random.nextInt(6); part > 0; part--) {
        Availability next = draw(random);
        parts.add(next);
        down = either(down, next.unavailability());
      }
      assertClose(Availability.series(parts).unavailability(), down);

      BigDecimal exactGap = BigDecimal.valueOf(random.nextInt(1, 100), random.nextInt(12));
      double written = BigDecimal.valueOf(100).subtract(exactGap).doubleValue();
      assertClose(
          Availability.ofPercent(written).unavailability(), exactGap.doubleValue() / 100, 1e-8, 0);

      double gap = magnitude(random, 1e-6, 100);
      Availability objective = Availability.ofPercent(100 - gap);
      assertClose(objective.unavailability(), gap / 100, 1e-7, 0);
      assertClose(objective.percent(), 100 - gap, 0, 1e-12);
      double printed = Double.parseDouble(objective.toString().replace(" %", ""));
      assertClose(100 - printed, gap, 0.0051, 0);
      assertThat(objective.compareTo(Availability.ofPercent(100 - gap / 2))).isNegative();
      assertThat(objective.compareTo(Availability.ofPercent(100 - gap))).isZero();

      Duration window = Duration.ofNanos((long) magnitude(random, 1e6, 1e17));
      Duration used = Duration.ofNanos((long) magnitude(random, 1, 1e15));
      double allowed = seconds(window) * objective.unavailability();
      double errors = random.nextDouble();
      ErrorBudget budget = new ErrorBudget(objective, window);
      assertClose(budget.objective().downtime(budget.window()), allowed);
      assertClose(budget.allowed(), allowed);
      assertClose(budget.left(used).plus(used), allowed);
      assertClose(budget.burnRate(errors), errors * seconds(window) / allowed);
    }
    assertThat(Availability.series(List.of())).isEqualTo(Availability.ofPercent(100));
  }

  private static Availability draw(SeededRandom random) {
    double rare = magnitude(random, 1e-15, 0.1);
    double any = random.nextDouble();
    return new Availability(oneOf(random, List.of(0.0, 1.0, rare, rare, rare, any, any)));
  }

  private static double either(double first, double second) {
    return first + (1 - first) * second;
  }
}
