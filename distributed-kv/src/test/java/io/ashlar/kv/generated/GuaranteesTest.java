package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.generated.ShortHistory.Combination;
import io.ashlar.kv.generated.ShortHistory.Guarantee;
import io.ashlar.kv.generated.ShortHistory.Result;
import io.ashlar.kv.topology.Model;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.simulation.SweepPlan;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the table of guarantees in {@code docs/design.md}: for each row, some short history breaks
 * the guarantee that the row denies, and none on the way breaks a weaker one.
 */
@Tag("long")
@Tag("generated")
class GuaranteesTest {
  private static final int MAX_SEEDS = 600;

  /** A row, the calls of its histories, and the seed that is tried first. */
  record Row(Combination combination, Guarantee broken, int size, int seed) {}

  static List<Row> rows() {
    return List.of(
        new Row(new Combination(Model.LAST_WRITE_WINS, 2, 2, true), Guarantee.DURABLE, 2, 6),
        new Row(new Combination(Model.LAST_WRITE_WINS, 1, 1, false), Guarantee.DURABLE, 1, 15),
        new Row(new Combination(Model.LAST_WRITE_WINS, 1, 2, false), Guarantee.FRESH, 2, 14),
        new Row(new Combination(Model.LAST_WRITE_WINS, 1, 3, false), Guarantee.LINEARIZABLE, 3, 13),
        new Row(new Combination(Model.SIBLINGS, 1, 1, true), Guarantee.DURABLE, 1, 4),
        new Row(new Combination(Model.SIBLINGS, 1, 2, true), Guarantee.FRESH, 2, 13),
        new Row(new Combination(Model.SIBLINGS, 2, 2, true), Guarantee.LINEARIZABLE, 3, 2));
  }

  @ParameterizedTest
  @MethodSource("rows")
  void findsACounterexampleForEachPropertyThatIsNotGuaranteed(Row row) {
    for (int seed = row.seed; seed < row.seed + MAX_SEEDS; seed++) {
      Result result = ShortHistory.run(row.combination, row.size, seed);
      assertThat(result.broken()).as(result.story()).isGreaterThanOrEqualTo(row.broken);
      if (result.broken() == row.broken) {
        System.out.println(row.combination + ", seed " + seed + ": " + result.story());
        return;
      }
    }
    throw new AssertionError("no history for " + row);
  }

  @Test
  void lastWriteWinsReadsAreFreshWithMajoritiesAndSynchronizedClocks() {
    SweepPlan plan = SweepPlan.ofProperties(0, Tier.select(10, 10, 600));
    for (long seed = plan.firstSeed(); seed < plan.firstSeed() + plan.seeds(); seed++) {
      Result result =
          ShortHistory.run(new Combination(Model.LAST_WRITE_WINS, 2, 2, false), 3, seed);
      assertThat(result.broken()).as(result.story()).isGreaterThan(Guarantee.FRESH);
    }
  }

  @Test
  void noHistoryBreaksALinearizableBucket() {
    SweepPlan plan = SweepPlan.ofProperties(0, Tier.select(10, 10, 2_000));
    for (long seed = plan.firstSeed(); seed < plan.firstSeed() + plan.seeds(); seed++) {
      Result result = ShortHistory.run(new Combination(Model.LINEARIZABLE, 2, 2, true), 7, seed);
      assertThat(result.broken()).as(result.story()).isEqualTo(Guarantee.ALL);
    }
  }
}
