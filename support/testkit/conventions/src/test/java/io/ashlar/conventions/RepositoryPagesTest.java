package io.ashlar.conventions;

import static io.ashlar.conventions.Repository.ROOT;
import static io.ashlar.conventions.Repository.filesIn;
import static io.ashlar.conventions.Repository.textOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that concern the pages of all modules. */
class RepositoryPagesTest {
  private static final Pattern LOCAL_LINK = Pattern.compile("]\\((?![a-z]+:)[^)\\s]+\\)");
  private static final Pattern EXPORT_TO_EVERYONE = Pattern.compile("exports ([\\w.]+);");
  private static final String DESCRIPTOR = "src/main/java/module-info.java";

  /** The module {@code contracts} checks the pages that belong to no module. */
  @Test
  void eachJavaBlockIsPartOfATestOfItsModule() {
    List<Path> pages =
        filesIn(ROOT.toFile(), ".md")
            .filter(page -> !moduleOf(page).equals(ROOT) && textOf(page).contains("```java"))
            .toList();

    assertThat(pages).contains(ROOT.resolve("cache/docs/guide.md"));
    for (Path page : pages) {
      Path tests = moduleOf(page).resolve("src/test/java");
      MarkdownSnippets.assertTested(page.toString(), tests.toString());
    }
  }

  @Test
  @Tag("lint")
  void noPageHasABrokenLink() {
    List<Path> pages =
        filesIn(ROOT.toFile(), ".md")
            .filter(page -> LOCAL_LINK.matcher(textOf(page)).find())
            .toList();

    assertThat(pages).contains(ROOT.resolve("README.md"));
    assertAll(pages.stream().map(page -> () -> MarkdownLinks.assertValid(page.toString())));
  }

  @Test
  @Tag("lint")
  void indexLinksToEveryExampleTest() {
    String index = textOf(ROOT.resolve("docs/example-tests.md"));

    assertThat(filesIn(ROOT.toFile(), "ExampleTest.java"))
        .isNotEmpty()
        .map(test -> "(../" + ROOT.relativize(test).toString().replace('\\', '/') + ")")
        .filteredOn(link -> !index.contains(link))
        .as("links that docs/example-tests.md lacks")
        .isEmpty();
  }

  /** A package that has been deleted stays in the list, so that the check reports its classes. */
  @Test
  @Tag("lint")
  void tableOfFormatsLinksToEverySample() {
    String table = textOf(ROOT.resolve("docs/formats/README.md"));

    assertThat(
            filesIn(ROOT.toFile(), ".zip")
                .filter(file -> file.getParent().endsWith("src/test/samples")))
        .isNotEmpty()
        .map(sample -> "(../../" + ROOT.relativize(sample).toString().replace('\\', '/') + ")")
        .filteredOn(link -> !table.contains(link))
        .as("links that docs/formats/README.md lacks")
        .isEmpty();
  }

  @Test
  @Tag("lint")
  void apiCheckCoversEveryExportedPackageOfALibrary() {
    assertThat(libraries())
        .isNotEmpty()
        .allSatisfy(library ->
            assertThat(checkedPackagesOf(library)).containsAll(exportedPackagesOf(library)));
  }

  private static List<String> checkedPackagesOf(Path library) {
    return MarkdownSnippets.linesOf(library.resolve("api.properties")).stream()
        .filter(line -> line.startsWith("ashlar.api.packages="))
        .flatMap(line -> Stream.of(line.split("[=,]")).skip(1))
        .toList();
  }

  private static List<String> exportedPackagesOf(Path library) {
    return EXPORT_TO_EVERYONE
        .matcher(textOf(library.resolve(DESCRIPTOR)))
        .results()
        .map(export -> export.group(1))
        .toList();
  }

  private static Path moduleOf(Path file) {
    return Files.exists(file.resolve("pom.xml")) ? file : moduleOf(file.getParent());
  }

  private static Stream<Path> libraries() {
    return filesIn(ROOT.toFile(), "README.md")
        .map(Path::getParent)
        .filter(folder -> Files.exists(folder.resolve(DESCRIPTOR)));
  }
}
