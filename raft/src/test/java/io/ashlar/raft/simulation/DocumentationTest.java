package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.conventions.TestedTraps;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages of the algorithm and its simulation agree with the tests. */
class DocumentationTest {
  @Test
  void showsOnlyJavaThatIsCompiledAndRun() {
    MarkdownSnippets.assertTested("docs/simulation.md", "src/test/java");
  }

  @ParameterizedTest
  @ValueSource(strings = {"docs/traps.md", "docs/scenarios.md", "docs/operations.md"})
  void namesTestsThatExist(String page) {
    TestedTraps.assertTested(page, "src/test/java");
  }

  @Test
  void explainsEachMistakeAndWhatFindsIt() throws IOException {
    String traps = Files.readString(MarkdownSnippets.moduleDirectory().resolve("docs/traps.md"));

    for (Mutant mutant : MutantsTest.mutants()) {
      String row =
          traps
              .lines()
              .filter(line -> line.startsWith("| " + mutant.trap() + " |"))
              .findFirst()
              .orElse("missing: " + mutant.trap());
      String finder = mutant.finder();
      assertThat(row)
          .contains(
              finder.matches("\\d+")
                  ? "| seed " + finder + " |"
                  : "`" + finder.replaceFirst("^[a-z]+\\.", "") + "`");
    }
  }
}
