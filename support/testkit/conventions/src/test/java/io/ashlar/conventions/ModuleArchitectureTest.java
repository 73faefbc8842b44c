package io.ashlar.conventions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ModuleArchitectureTest {
  private static final String CYCLIC = "io.ashlar.conventions.cyclic";
  private static final JavaClasses CLASSES = new ClassFileImporter().importPackages(CYCLIC);

  /** Slices of the pattern {@code root.(*)..} have no place for the root package and miss this. */
  @Test
  void findsACycleBetweenTheRootPackageAndAnother() {
    assertThatThrownBy(() -> ModuleArchitecture.withoutCycles(CYCLIC, Set.of()).check(CLASSES))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("Cycle detected");
  }

  @Test
  void acceptsACycleThatIsAnException() {
    assertThatCode(() -> ModuleArchitecture.withoutCycles(CYCLIC, Set.of("part")).check(CLASSES))
        .doesNotThrowAnyException();
  }

  @Test
  void acceptsTestsInAbstractClassesAndInThoseThatTheBuildRuns() {
    JavaClasses classes =
        new ClassFileImporter()
            .importClasses(ModuleArchitectureTest.class, ModuleArchitecture.class, String.class);

    assertThat(ModuleArchitecture.isRun(classes.get(ModuleArchitectureTest.class))).isTrue();
    assertThat(ModuleArchitecture.isRun(classes.get(ModuleArchitecture.class))).isTrue();
    assertThat(ModuleArchitecture.isRun(classes.get(String.class))).isFalse();
  }

  @Test
  void findsTheFilesOfACycle() {
    ModuleArchitecture rules = new ModuleArchitecture("io.ashlar.conventions") {};

    assertThat(FileCycles.largest(CLASSES))
        .containsExactly(CYCLIC + ".Root", CYCLIC + ".part.Part");
    rules.assertCyclesHaveAtMost(1);
    assertThatThrownBy(() -> rules.assertCyclesHaveAtMost(0)).hasMessageContaining("form a cycle");
  }

  @Test
  void findsEachWayToWaitForAFuture() {
    JavaClasses classes = new ClassFileImporter().importClasses(Waiting.class);

    assertThat(ModuleArchitecture.directWaits(classes, Set.of())).hasSize(3);
    assertThat(ModuleArchitecture.directWaits(classes, Set.of("ModuleArchitectureTest"))).isEmpty();
  }

  static final class Waiting {
    Supplier<?> waitFor(CompletableFuture<?> stage, Future<?> task) throws Exception {
      stage.get();
      task.get(1, TimeUnit.SECONDS);
      stage.resultNow();
      return stage::join;
    }
  }
}
