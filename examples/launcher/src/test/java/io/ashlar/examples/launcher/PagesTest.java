package io.ashlar.examples.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.capacity.planner.CapacityModel;
import io.ashlar.conventions.MarkdownSnippets;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Keeps the page of each example true to its capacity model. After a change of a model, {@code
 * -Dashlar.redraw=true} writes its picture again.
 */
class PagesTest {
  private static final Path EXAMPLES = MarkdownSnippets.moduleDirectory().resolve("..").normalize();

  @ParameterizedTest
  @ValueSource(strings = {"redis", "shortener", "rides", "filesystem"})
  void pageShowsItsModel(String example) throws IOException {
    Path folder = EXAMPLES.resolve(example);
    CapacityModel model = CapacityModel.load(folder.resolve("estimate.yaml"));
    Path picture = folder.resolve("architecture.svg");
    if (Boolean.getBoolean("ashlar.redraw")) {
      Files.writeString(picture, model.toDiagram());
    }
    String page = Files.readString(folder.resolve("README.md"));

    assertThat(model.warnings()).isEmpty();
    assertThat(picture).content(UTF_8).isEqualTo(model.toDiagram());
    assertThat(page).contains(model.toSummary().strip());
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis", "shortener", "rides", "filesystem", "microblog", "shop"})
  void helpNeedsNoBuildAndListsTheCommonCommands(String example) throws Exception {
    assumeTrue(File.separatorChar == '/', "the scripts need a Unix shell");
    Process start =
        new ProcessBuilder(EXAMPLES.resolve(example + "/start").toString(), "--help")
            .redirectErrorStream(true)
            .start();

    assertThat(start.getInputStream())
        .asString(UTF_8)
        .startsWith("Usage: start")
        .contains("kill NODE", "EXAMPLE_PORT");
    assertThat(start.waitFor()).isZero();
  }

  @Test
  void sharedAssetsExist() throws IOException {
    for (String name : Assets.TYPES.keySet()) {
      try (InputStream file = Assets.open(name)) {
        assertThat(file).isNotEmpty();
      }
    }
  }
}
