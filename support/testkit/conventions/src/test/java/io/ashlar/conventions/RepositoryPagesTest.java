package io.ashlar.conventions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that concern the pages of all modules. */
@Tag("lint")
class RepositoryPagesTest {
  private static final Path ROOT =
      MarkdownSnippets.moduleDirectory().resolve("../../..").normalize();
  private static final Pattern LOCAL_LINK = Pattern.compile("]\\((?![a-z]+:)[^)\\s]+\\)");

  @Test
  void noPageHasABrokenLink() {
    List<Path> pages =
        filesIn(ROOT.toFile(), ".md")
            .filter(page -> LOCAL_LINK.matcher(textOf(page)).find())
            .toList();

    assertThat(pages).contains(ROOT.resolve("README.md"));
    assertAll(pages.stream().map(page -> () -> MarkdownLinks.assertValid(page.toString())));
  }

  @Test
  void indexLinksToEveryExampleTest() {
    String index = textOf(ROOT.resolve("docs/example-tests.md"));

    assertThat(filesIn(ROOT.toFile(), "ExampleTest.java"))
        .isNotEmpty()
        .map(test -> "(../" + ROOT.relativize(test).toString().replace('\\', '/') + ")")
        .filteredOn(link -> !index.contains(link))
        .as("links that docs/example-tests.md lacks")
        .isEmpty();
  }

  private static String textOf(Path page) {
    return String.join("\n", MarkdownSnippets.linesOf(page));
  }

  /** Skips the build's output, which other modules are changing while this test runs. */
  private static Stream<Path> filesIn(File folder, String suffix) {
    return Stream.ofNullable(folder.listFiles())
        .flatMap(Stream::of)
        .filter(file -> !file.getName().equals("target") && !file.getName().startsWith("."))
        .flatMap(file -> file.isDirectory() ? filesIn(file, suffix) : Stream.of(file.toPath()))
        .filter(file -> file.toString().endsWith(suffix));
  }
}
