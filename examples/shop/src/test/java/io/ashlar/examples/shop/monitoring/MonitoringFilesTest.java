package io.ashlar.examples.shop.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.examples.shop.observe.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The files in {@code docs/monitoring}, without a running shop. */
class MonitoringFilesTest {
  private static String read(String file) throws IOException {
    return Files.readString(Query.FOLDER.resolve(file));
  }

  @Test
  void eachAlertHasARunbookAndATest() throws IOException {
    List<JsonNode> alerts = Query.rules().stream().filter(rule -> rule.has("alert")).toList();

    assertThat(alerts).isNotEmpty();
    for (JsonNode alert : alerts) {
      String name = alert.get("alert").asString();
      assertThat(alert.at("/annotations/runbook_url").asString())
          .endsWith("runbooks.md#" + name.toLowerCase(Locale.ROOT));
      assertThat(read("runbooks.md")).contains("\n### " + name + "\n");
      assertThat(read("rules.test.yml")).contains("alertname=\"" + name + "\"");
    }
  }

  @Test
  void dashboardsKeepToStableFieldsAndHaveRules() throws IOException {
    for (Path file : Query.files("dashboards")) {
      String name = file.getFileName().toString();
      assertThat(read("README.md"))
          .contains("(dashboards/" + name, "(rules/" + name.replace(".json", ".yml"));
      JsonNode panels = JsonMapper.shared().readTree(file).get("panels");
      assertThat(panels).map(panel -> panel.get("id")).doesNotHaveDuplicates();
      for (JsonNode panel : panels) {
        assertThat(panel.propertyNames())
            .containsExactly(
                "id", "type", "title", "gridPos", "datasource", "fieldConfig", "targets");
        assertThat(panel.get("type").asString()).isEqualTo("timeseries");
      }
    }
  }

  @Test
  void selectorsAreFoundInEveryQuery() throws IOException {
    Query query =
        new Query(
            "",
            "sum by (a_b) (rate(x_total{c=\"d_e\"}[5m])) / min_over_time(y:z[1h]) > bool up",
            "{{f}}");

    assertThat(query.selectors())
        .containsExactly(
            new Query.Selector("x_total", "{c=\"d_e\"}"),
            new Query.Selector("y:z", ""),
            new Query.Selector("up", ""));
    assertThat(query.labels()).containsExactly("a_b", "f");
    assertThat(Query.ofPanels()).noneMatch(each -> each.selectors().isEmpty());
    assertThat(Query.ofRules()).noneMatch(each -> each.selectors().isEmpty());
  }

  @Test
  @Tag("soak")
  void rulesPassTheirTestsInPromtool() throws IOException, InterruptedException {
    assumeTrue(Server.find("promtool").isPresent(), "install the package prometheus");

    Process promtool =
        new ProcessBuilder(
                "promtool", "test", "rules", Query.FOLDER.resolve("rules.test.yml").toString())
            .redirectErrorStream(true)
            .start();

    assertThat(new String(promtool.getInputStream().readAllBytes(), UTF_8)).contains("SUCCESS");
    assertThat(promtool.waitFor()).isZero();
  }
}
