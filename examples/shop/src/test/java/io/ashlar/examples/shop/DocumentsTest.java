package io.ashlar.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.capacity.planner.CapacityModel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DocumentsTest {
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
