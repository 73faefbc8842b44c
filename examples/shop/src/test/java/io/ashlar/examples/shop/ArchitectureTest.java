package io.ashlar.examples.shop;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The boundaries between the parts, which make it possible to run them as services. */
class ArchitectureTest {
  private static final String ROOT = "io.ashlar.examples.shop";
  private static final List<String> PARTS =
      List.of("accounts", "catalog", "notifications", "orders", "payments");

  @Test
  @Tag("lint")
  void partsKnowEachOtherOnlyThroughTheContract() {
    JavaClasses classes = new ClassFileImporter().importPath("target/classes");

    for (String part : Stream.concat(PARTS.stream(), Stream.of("contract", "platform")).toList()) {
      String[] forbidden =
          Stream.concat(PARTS.stream(), Stream.of("launch", "observe", "standin", "attack"))
              .filter(other -> !other.equals(part))
              .map(other -> ROOT + "." + other)
              .toArray(String[]::new);
      noClasses()
          .that()
          .resideInAPackage(ROOT + "." + part)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(forbidden)
          .check(classes);
    }
    slices().matching(ROOT + ".(*)").should().beFreeOfCycles().check(classes);
  }

  @Test
  void partUsesOnlyItsOwnTables() throws IOException {
    for (String part : PARTS) {
      Set<String> own = find("CREATE TABLE (\\w+)", Path.of("src/main/resources/db", part));
      Set<String> used =
          find(
              "(?:FROM|JOIN|INTO|(?<!DO |FOR )UPDATE) (?!created)([a-z_0-9]+)",
              Path.of("src/main/java", ROOT.replace('.', '/'), part));

      assertThat(used).as(part).isNotEmpty().isSubsetOf(own);
    }
  }

  private static Set<String> find(String pattern, Path folder) throws IOException {
    Set<String> found = new TreeSet<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        Pattern.compile(pattern)
            .matcher(Files.readString(file))
            .results()
            .forEach(match -> found.add(match.group(1)));
      }
    }
    return found;
  }
}
