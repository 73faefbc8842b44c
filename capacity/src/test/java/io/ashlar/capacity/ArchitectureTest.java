package io.ashlar.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.ashlar.conventions.ModuleArchitecture;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super("io.ashlar.capacity");
  }

  @Test
  void comparesEveryPublicMethodWithAnOracle() {
    Set<String> called =
        new ClassFileImporter()
                .withImportOption(location -> location.contains("ModelTest"))
                .importPackages("io.ashlar.capacity")
                .stream()
                .flatMap(test -> test.getCodeUnitAccessesFromSelf().stream())
                .map(call -> call.getTarget().getFullName())
                .collect(Collectors.toSet());
    Set<String> inherited = Set.of("equals", "hashCode", "toString", "values", "valueOf");

    assertThat(
            mainClasses().stream()
                .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                .filter(type -> !type.getPackageName().endsWith(".internal"))
                .flatMap(type -> type.getMethods().stream())
                .filter(method -> method.getModifiers().contains(JavaModifier.PUBLIC))
                .filter(method -> !method.reflect().isSynthetic())
                .filter(method -> !inherited.contains(method.getName()))
                .map(JavaMethod::getFullName)
                .filter(name -> !called.contains(name))
                .filter(name -> !called.contains(name.replaceAll("\\w+Queue\\.", "QueueModel."))))
        .isEmpty();
  }
}
