package io.ashlar.examples.microblog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.capacity.planner.CapacityModel;
import io.ashlar.conventions.MarkdownSnippets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** After a change of the model, {@code -Dashlar.redraw=true} writes its picture again. */
class DocumentsTest {
  private static final Path HOME = MarkdownSnippets.moduleDirectory();

  @Test
  void designShowsItsModel() throws IOException {
    CapacityModel model = CapacityModel.load(HOME.resolve("docs/estimate.yaml"));
    Path picture = HOME.resolve("docs/architecture.svg");
    if (Boolean.getBoolean("ashlar.redraw")) {
      Files.writeString(picture, model.toDiagram());
    }

    assertThat(picture).content(UTF_8).isEqualTo(model.toDiagram());
    assertThat(Files.readString(HOME.resolve("design.md"))).contains(model.toSummary().strip());
  }
}
