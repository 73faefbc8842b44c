package io.ashlar.examples.tour;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("jdk")
class TourTest {
  private static final String FRONT_PAGE = "../../README.md";

  @Test
  void tourPrintsWhatItsPageShows(@TempDir Path folder) throws IOException {
    StringJoiner output = new StringJoiner("\n", "```text\n", "\n```");

    Tour.run(folder, output::add);

    assertThat(textOf("README.md")).contains(output.toString());
  }

  @Test
  void frontPageShowsTheCodeOfTheTour() {
    MarkdownSnippets.assertTested(FRONT_PAGE, "src/main/java");
  }

  private static String textOf(String page) throws IOException {
    return String.join("\n", Files.readAllLines(MarkdownSnippets.moduleDirectory().resolve(page)));
  }
}
