package io.ashlar.benchmarks.harness.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FiguresSvgTest {
  @Test
  void drawsABarForEachSystemAndMetric() {
    Results results = new Played().time("peer", 20, 20, 20, 20, 20, 20, 20).results();

    String picture = FiguresSvg.render(results);

    assertThat(picture)
        .contains("fake/case, time, ns/op", "less is better")
        .contains("width=\"200\" height=\"12\"", ">10<") // ours: half of the longest bar
        .contains("width=\"400\" height=\"12\"", ">20<");
  }

  @Test
  void drawsResultsThatHaveNoPeer() {
    String picture = FiguresSvg.render(new Played().alone().results());

    assertThat(picture).contains("fake/case, time, ns/op").contains("width=\"400\"");
  }

  @Test
  void drawsNoResultTwice() {
    String picture = FiguresSvg.render(new Played().results());

    assertThat(picture).doesNotContain("ashlar-again");
    assertThat(picture.split("class=\"good\"", -1)).as("ours, by metric").hasSize(1 + 3);
  }
}
