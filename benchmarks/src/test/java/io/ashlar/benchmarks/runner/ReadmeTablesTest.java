package io.ashlar.benchmarks.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadmeTablesTest {

  /** Returns a result in which Ashlar takes 100 µs, and all rounds are within 10% of the median. */
  private static Comparison result(String name, String variant, String peer, double peerMicros) {
    double ratio = peerMicros / 100;
    return new Comparison(
        name,
        "a label",
        variant,
        peer,
        "us/op",
        100,
        peerMicros,
        ratio * 0.9,
        ratio * 1.1,
        0,
        "",
        "");
  }

  private static String page(String... rows) {
    return """
    # Title

    | another | table |
    |---|---|
    | stays | 1 |

    ## Speed

    Some text.

    | case | peer | figures |
    |---|---|--:|
    %s

    More text.
    """
        .formatted(String.join("\n", rows));
  }

  private static String lossPage(String... rows) {
    return page(rows).replace("## Speed", "## " + LossTable.SECTION);
  }

  @Test
  void frontPageShowsTheRatiosOfSeveralResultsWhetherTheyAreWinsOrLosses() {
    List<Comparison> results =
        List.of(result("kv/mixed", "", "Peer", 105), result("kv/get", "", "Peer", 50));

    assertThat(SpeedTable.fillInRatios(page("| calls | Peer |<!--kv/mixed,kv/get-->"), results))
        .isEqualTo(page("| calls | Peer | 1.1× (inconclusive); 0.50× |<!--kv/mixed,kv/get-->"));
  }

  @Test
  void readmeChoosesItsRowsAndTheFiguresAreFilledIn() {
    List<Comparison> results =
        List.of(
            result("kv/get", "p50 (closed loop)", "Peer", 2500),
            result("kv/get", "p99 (closed loop)", "Peer", 50),
            result("kv/get", "p50 (closed loop)", "a map (baseline)", 95));

    String written =
        SpeedTable.fillIn(
            page(
                "| a read | a map |<!--kv/get:p50-->",
                "| the same read | Peer | 3.0× | 1 µs | 3 µs |<!--kv/get:p50-->"),
            results);

    assertThat(written)
        .isEqualTo(
            page(
                "| a read | a map | 0.95×, inconclusive | 100 µs | 95 µs |<!--kv/get:p50-->",
                "| the same read | Peer | 25× | 100 µs | 2,500 µs |<!--kv/get:p50-->"));
  }

  @Test
  void rowSaysThatItsCaseHasNotBeenPublished() {
    assertThat(SpeedTable.fillIn(page("| a read | Peer |<!--kv/get:p50-->"), List.of()))
        .isEqualTo(page("| a read | Peer | not published yet |  |  |<!--kv/get:p50-->"));
  }

  @Test
  void rowWithoutAResultIsRejected() {
    List<Comparison> results = List.of(result("kv/get", "", "Peer", 50));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> SpeedTable.fillIn(page("| a read | Other |<!--kv/get-->"), results))
        .withMessageContaining("[kv/get] with the peer \"Other\"");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SpeedTable.fillIn(page("| by hand | Peer | 2.0× |"), results))
        .withMessageContaining("| by hand | Peer | 2.0× |");
  }

  @Test
  void rowOfLossesHasTheRangeOfFactorsOfEachWinner() {
    List<Comparison> results =
        List.of(
            result("kv/get", "p50", "First", 80),
            result("kv/get", "p99", "First", 50),
            result("kv/scan", "", "Second", 25),
            result("kv/scan", "", "Slower", 200));

    assertThat(LossTable.fillIn(lossPage("| reads | |<!--kv/get:*,kv/scan-->"), results))
        .isEqualTo(lossPage("| reads | First, Second | 1.3 to 2.0, 4.0 |<!--kv/get:*,kv/scan-->"));
  }

  @Test
  void newLossGetsARowAndAFormerLossIsRemoved() {
    List<Comparison> results =
        List.of(
            result("kv/get", "", "Peer", 200),
            result("kv/put", "p99 (closed loop)", "Peer", 50),
            result("kv/inconclusive", "", "Peer", 95),
            result("kv/scan", "", "TCP echo (physical limit)", 10));

    assertThat(LossTable.fillIn(lossPage("| a read | Peer | 2.0 |<!--kv/get-->"), results))
        .isEqualTo(lossPage("| a label, p99 (closed loop) | Peer | 2.0 |<!--kv/put:p99-->"));
  }

  @Test
  void changedFigureMakesThePagesOutdatedUntilTheyAreWrittenAgain(@TempDir Path copy)
      throws IOException {
    Path root = Path.of("..");
    List<Path> files = new ArrayList<>(new PublishedResults(root).generatedFiles().keySet());
    files.add(root.resolve("benchmarks/cases.txt"));
    files.add(root.resolve("docs/benchmarks/results.txt"));
    for (Path file : files) {
      Path target = copy.resolve(root.relativize(file));
      Files.createDirectories(target.getParent());
      Files.copy(file, target);
    }
    PublishedResults published = new PublishedResults(copy);
    published.writePages();
    Path data = copy.resolve("docs/benchmarks/results.txt");
    Files.writeString(
        data,
        Files.readString(data).replaceFirst("(lsm/scan .* LMDB \\| ns/op \\|) \\S+", "$1 99999"));

    assertThat(published.outdatedFiles())
        .containsExactlyInAnyOrder(
            copy.resolve("storage-lsm/README.md"), copy.resolve("docs/benchmarks/README.md"));

    published.writePages();

    assertThat(published.outdatedFiles()).isEmpty();
  }
}
