package io.ashlar.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.capacity.planner.CapacityModel;
import io.ashlar.conventions.MarkdownLinks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DocumentsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "README.md",
        "docs/attacks.md",
        "docs/flash-sale.md",
        "docs/microservices.md",
        "docs/rest.md",
        "../../docs/sessions.md"
      })
  void hasNoBrokenLinks(String page) {
    MarkdownLinks.assertValid(page);
  }

  @Test
  void statesTheAvailabilityOfItsModel() throws IOException {
    CapacityModel model = CapacityModel.load(Path.of("docs/availability.yaml"));

    assertThat(Path.of("docs/microservices.md"))
        .content()
        .contains(
            Stream.of(
                    "one_process",
                    "split_browse",
                    "split_accept",
                    "split_confirm",
                    "replicated_confirm")
                .map(result -> "`" + result + "` | " + model.value(result))
                .toList());
  }
}
