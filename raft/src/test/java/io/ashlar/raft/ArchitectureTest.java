package io.ashlar.raft;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import io.ashlar.conventions.ModuleArchitecture;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.raft",
        "org.slf4j..",
        "io.ashlar.resilience",
        "io.ashlar.resilience.concurrent",
        "io.ashlar.resilience.meter",
        "io.micrometer.core..",
        "io.ashlar.network",
        "io.ashlar.network.bytes",
        "io.ashlar.network.codec",
        "io.ashlar.network.name",
        "io.ashlar.network.peer",
        "io.ashlar.storage.log",
        "io.ashlar.storage.log.file",
        "io.ashlar.storage.log.timing");
  }

  @Test
  void theAlgorithmDependsOnTheJdkAlone() {
    classes()
        .that()
        .resideInAnyPackage("io.ashlar.raft.core..", "io.ashlar.raft.protocol..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "java..", "org.jspecify..", "io.ashlar.raft.core..", "io.ashlar.raft.protocol..")
        .check(mainClasses());
  }

  @Test
  void apiDoesNotMentionTheAlgorithm() {
    List<String> signatures = new ArrayList<>();
    for (JavaClass type : mainClasses()) {
      Class<?> api = type.reflect();
      if (api.getPackageName().equals("io.ashlar.raft") && Modifier.isPublic(api.getModifiers())) {
        Stream.<Executable>concat(
                Stream.of(api.getDeclaredMethods()), Stream.of(api.getDeclaredConstructors()))
            .filter(each -> (each.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0)
            .forEach(each -> signatures.add(each.toGenericString()));
      }
    }

    assertThat(signatures)
        .isNotEmpty()
        .noneMatch(each ->
            each.contains("io.ashlar.raft.core") || each.contains("io.ashlar.raft.protocol"));
  }

  /** They use the API's interfaces and exceptions, such as the state machine. */
  @Override
  protected Set<String> cyclesWithRoot() {
    return Set.of("engine", "client");
  }

  @Test
  void hasNoCycleOfMoreThanFiveFiles() {
    assertCyclesHaveAtMost(5);
  }
}
