package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DocumentationTest {
  @Test
  void acceptsTheConfigurationOfTheReadme(@TempDir Path folder) throws Exception {
    new Certificates(folder).issue("shop", "shop", "shop.example");
    String readme = Files.readString(MarkdownSnippets.moduleDirectory().resolve("README.md"));
    String yaml = readme.substring(readme.indexOf("```yaml\n") + 8);

    ProxyConfig config =
        ProxyConfig.parse(
            "README",
            yaml.substring(0, yaml.indexOf("```")),
            Map.of("CERTIFICATES", folder.toString()));

    assertThat(config.settings.clusters()).containsOnlyKeys("shop", "carts");
  }
}
