package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.simulation.SimulationCheck;
import io.ashlar.testkit.simulation.SimulationResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulation finds each known mistake: it can fail, and for the right reasons. */
@Tag("ci")
public class MutantsTest {
  private static final int MAX_SEEDS = Integer.getInteger("ashlar.kv.search", 20);

  @ParameterizedTest
  @EnumSource
  void simulationFindsTheMistake(Mutant mutant) throws ReflectiveOperationException {
    SimulationCheck check =
        (SimulationCheck)
            mutant
                .patch
                .load("MutantsTest")
                .getMethod("check", String.class)
                .invoke(null, mutant.name());
    for (int i = 0; i < MAX_SEEDS; i++) {
      int offset = i == 0 ? mutant.killer : i - 1;
      SimulationResult result = check.run(KvSimulationTest.FIRST + offset);
      if (!result.passed()) {
        System.out.println(mutant + " is found with seed " + offset + ": " + firstLines(result));
        return;
      }
    }
    assertThat(mutant).as("a mistake that %s seeds do not find", MAX_SEEDS).isNull();
  }

  /** Called by reflection, in the class loader that has the patched class. */
  public static SimulationCheck check(String mutant) {
    return Mutant.valueOf(mutant).check;
  }

  private static String firstLines(SimulationResult result) {
    String text = String.valueOf(result.failure()).strip();
    return text.lines().limit(6).reduce("", (all, line) -> all + "\n    " + line);
  }
}
