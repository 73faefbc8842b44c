package io.ashlar.examples.microblog.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The settings of the deployment files whose absence only a real cluster would reveal. */
class DeploymentFilesTest {
  private static JsonNode read(String file) throws IOException {
    return Container.parse(Files.readString(Path.of(file)));
  }

  @Test
  void podsFitAClusterWithATaintedControlPlaneAndTwoWorkers() throws IOException {
    JsonNode constraints = read("kubernetes.yaml").findValue("topologySpreadConstraints");

    assertThat(constraints.at("/0/nodeTaintsPolicy").asString()).isEqualTo("Honor");
  }

  /** The name server takes 30 seconds, a reconnect 10, and the proxy's next lookup 5. */
  @Test
  void rollingUpdateOutlastsTheDnsCaches() throws IOException {
    JsonNode instance = read("kubernetes.yaml").findParent("startupProbe");

    assertThat(instance.at("/readinessProbe/initialDelaySeconds").asInt())
        .isGreaterThanOrEqualTo(30 + 10 + 5);
  }

  @Test
  void composeLetsEachProcessDrain() throws IOException {
    assertThat(read("compose.yaml").findParents("build"))
        .hasSize(4)
        .allMatch(service -> service.has("stop_grace_period"));
  }
}
