package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The checks find each known mistake: they can fail, and for the right reasons. */
@Tag("long")
@Tag("generated")
public class MutantsTest {
  @ParameterizedTest
  @EnumSource
  void checksFindTheMistake(Mutant mutant) throws ReflectiveOperationException {
    String finding =
        (String)
            mutant
                .patch
                .load("generated.MutantsTest")
                .getMethod("find", String.class)
                .invoke(null, mutant.name());

    System.out.println(
        mutant
            + ": "
            + finding
                .lines()
                .findFirst()
                .map(line -> line.substring(0, Math.min(160, line.length())))
                .orElse("survives"));
    assertThat(finding).as("the finding").isNotEmpty();
  }

  /** Called by reflection, in the class loader that has the patched class. */
  public static String find(String name) {
    Mutant.Check check = Mutant.valueOf(name).check;
    for (int attempt = 0; attempt < check.attempts(); attempt++) {
      try {
        check.attempt().accept(attempt);
      } catch (AssertionError e) {
        if (String.valueOf(e.getMessage()).contains(check.symptom())) {
          return e.getMessage().strip();
        }
      }
    }
    return "";
  }
}
