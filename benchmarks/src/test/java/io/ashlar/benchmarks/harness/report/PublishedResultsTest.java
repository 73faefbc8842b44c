package io.ashlar.benchmarks.harness.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublishedResultsTest {
  @TempDir Path root;

  @BeforeEach
  void createFolders() throws IOException {
    Files.createDirectories(root.resolve("docs/benchmarks"));
  }

  @Test
  void theGeneratedTablesOfThisRepositoryMatchItsResultsFile() throws IOException {
    assertThat(new PublishedResults(Path.of("..")).outdatedPages())
        .as("pages whose figures differ from docs/benchmarks/results.json")
        .isEmpty();
  }

  @Test
  void aLaterRunReplacesTheFiguresOfItsCases() throws IOException {
    Path page = page("fake/case/time/peer");

    publish(new Played().time("peer", 20, 20, 20, 20, 20, 20, 20));
    assertThat(page)
        .content(UTF_8)
        .startsWith("Before\n")
        .contains("2.00 to 2.00")
        .endsWith("After\n");

    publish(new Played().time("peer", 30, 30, 30, 30, 30, 30, 30));
    assertThat(page).content(UTF_8).contains("3.00 to 3.00").doesNotContain("2.00");
  }

  @Test
  void aRunOnAnotherJdkKeepsTheEarlierFigures() throws IOException {
    Path page = page("fake/case/time/peer");
    publish(new Played().time("peer", 20, 20, 20, 20, 20, 20, 20));
    String later =
        ReportFiles.json(new Played().time("peer", 30, 30, 30, 30, 30, 30, 30).results())
            .replaceAll("\"jdk\" : \"[^\"]*", "\"jdk\" : \"99.0.1");

    new PublishedResults(root).publish(Files.writeString(root.resolve("run.json"), later));

    assertThat(page).content(UTF_8).contains("2.00 to 2.00", "3.00 to 3.00 | 7 | 99 |");
  }

  @Test
  void drawsTheReadmesTableAndTheCurvesAndDetectsOutdatedCharts() throws IOException {
    Path folder = root.resolve("docs/benchmarks");
    String curve =
        "benchmark,parameter,size,cost,unit\nget,entries,10,1.5,ns\nget,entries,1000,4.25,ns\n";
    Files.writeString(folder.resolve("curves.csv"), curve);
    page("fake/case/time/peer");

    publish(new Played().time("peer", 20, 20, 20, 20, 20, 20, 20));
    assertThat(folder.resolve("overview.svg")).content(UTF_8).contains("fake/case", ">2.00");
    assertThat(folder.resolve("curves.svg")).content(UTF_8).contains(">1,000<", ">4.25<");

    Files.writeString(folder.resolve("curves.csv"), curve.replace("4.25", "5"));
    assertThat(new PublishedResults(root).outdatedPages())
        .containsOnlyKeys(folder.resolve("curves.svg"));
  }

  @Test
  void detectsAFigureThatWasChangedByHand() throws IOException {
    Path page = page("fake");
    publish(new Played());
    assertThat(new PublishedResults(root).outdatedPages()).isEmpty();

    Files.writeString(page, Files.readString(page).replace("1.00", "9.00"));

    assertThat(new PublishedResults(root).outdatedPages()).containsOnlyKeys(page);
  }

  @Test
  void theWeakestComparisonIsTheOneWithTheStrongestOtherLibrary() throws IOException {
    Path page = page("weakest:fake");

    publish(new Played().time("other", 5, 5, 5, 5, 5, 5, 5).time("copy", 1, 1, 1, 1, 1, 1, 1));

    assertThat(page).content(UTF_8).containsOnlyOnce("| `fake/case`").contains("0.500 to 0.500");
  }

  @Test
  void rejectsNoisyRunsAndUnknownSelectors() throws IOException {
    page("fake/other-case");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> publish(new Played().time("ashlar-again", 20, 20, 20, 20, 20, 20, 20)))
        .withMessageContaining("noisy");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> publish(new Played()))
        .withMessageContaining("fake/other-case");
    assertThat(root.resolve("docs/benchmarks")).isEmptyDirectory();
  }

  private Path page(String selector) throws IOException {
    return Files.writeString(
        root.resolve("README.md"),
        "Before\n<!-- results: " + selector + " -->\n<!-- end of results -->\nAfter\n");
  }

  private void publish(Played run) throws IOException {
    Path results = Files.writeString(root.resolve("run.json"), ReportFiles.json(run.results()));
    new PublishedResults(root).publish(results);
  }
}
