package io.ashlar.testkit.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simplest store keeps the contract, and each of its broken variants does not. */
@Tag("long")
class ToyStoreTest extends DurableStoreContract {
  private ToyStore.Mutant mutant = ToyStore.Mutant.NONE;

  @Override
  protected DurableStore open(Path directory) throws IOException {
    return new ToyStore(directory, mutant);
  }

  @Override
  protected int commits() {
    return 100;
  }

  @ParameterizedTest
  @EnumSource
  void aBrokenStoreBreaksTheContract(ToyStore.Mutant broken) {
    mutant = broken;
    List<String> rules = new ArrayList<>();
    note(rules, "lives", this::keepsItsEntriesOverManyRestarts);
    note(rules, "crashes", () -> leavesAPrefixOfTheCommitsAfterACrash(SeededRandom.of(1)));
    note(rules, "forces", this::acknowledgesNothingThatAFailedFsyncHasLost);

    List<String> expected =
        switch (broken) {
          case NONE -> List.of();
          case DROPS_EMPTY_VALUES -> List.of("lives", "crashes", "forces");
          case IGNORES_FAILED_FORCES, RETRIES_ONLY_THE_FORCE -> List.of("forces");
          case RENAMES_BEFORE_FORCE, FORCES_NO_NAMES, WRITES_IN_PLACE ->
              List.of("crashes", "forces");
        };
    assertThat(rules).isSubsetOf(expected);
    assertThat(rules.isEmpty()).isEqualTo(expected.isEmpty());
  }

  /**
   * Fails if a store that ignores the errors of an optional step can hide the failed recoveries
   * during that step.
   */
  @Test
  void failedRecoveryBreaksTheContractEvenIfTheStoreCatchesIt() {
    DurableStoreContract contract =
        new DurableStoreContract() {
          private int opened;

          @Override
          protected DurableStore open(Path directory) throws IOException {
            if (++opened == 2) {
              throw new IllegalStateException("cannot recover");
            }
            if (opened == 1) {
              assertThatThrownBy(() -> Files.createFile(directory.resolveSibling("optional")));
            }
            return new ToyStore(directory, ToyStore.Mutant.NONE);
          }

          @Override
          protected int commits() {
            return 2;
          }
        };

    assertThatThrownBy(() -> contract.leavesAPrefixOfTheCommitsAfterACrash(SeededRandom.of(1)))
        .isInstanceOf(AssertionError.class)
        .hasRootCauseMessage("cannot recover");
  }

  private static void note(List<String> broken, String rule, ThrowingCallable test) {
    try {
      assertThatCode(test).doesNotThrowAnyException();
    } catch (AssertionError e) {
      broken.add(rule);
    }
  }
}
