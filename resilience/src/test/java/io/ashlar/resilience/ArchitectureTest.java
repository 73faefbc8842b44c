package io.ashlar.resilience;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import io.ashlar.conventions.ModuleArchitecture;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.resilience",
        "org.slf4j..",
        "io.micrometer.core..",
        "io.micrometer.context..",
        "org.springframework..",
        "jakarta.persistence..");
  }

  /**
   * {@code call} and {@code concurrent} implement the public types of the root package for all
   * guards.
   */
  @Override
  protected Set<String> cyclesWithRoot() {
    return Set.of("call", "concurrent");
  }

  @Test
  void limitersHaveOnlySmallCycles() {
    assertCyclesHaveAtMost(5, "io.ashlar.resilience.limiter");
  }

  /**
   * {@code whenComplete} wraps each failure in a new exception with a stack trace for the stage
   * that it returns. That would be much more expensive than a rejection, and no caller uses this
   * stage.
   */
  @Test
  void observesStagesWithoutCreatingAnExceptionForEachFailure() {
    noClasses()
        .should()
        .callMethod(CompletableFuture.class, "whenComplete", BiConsumer.class)
        .orShould()
        .callMethod(CompletionStage.class, "whenComplete", BiConsumer.class)
        .check(mainClasses());
  }
}
