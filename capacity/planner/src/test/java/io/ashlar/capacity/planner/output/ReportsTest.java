package io.ashlar.capacity.planner.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.capacity.planner.CapacityModel;
import io.ashlar.capacity.planner.InputFileException;
import io.ashlar.capacity.scalability.LoadPoint;
import io.ashlar.capacity.scalability.ScalabilityAnalysis;
import io.ashlar.capacity.scalability.ScalabilityLaw;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;

class ReportsTest {
  private static final CapacityModel MODEL = CapacityModel.named("microblog");

  @Test
  void oneTimeCostThatGrowsHasARowForEachAmountAndAnOverriddenInputLosesItsSource() {
    CapacityModel model =
        CapacityModel.parse(
            "m.yaml",
            """
            ownership: 2 months
            inputs:
              servers: {value: 10, growth: 100 %/month, source: the inventory}
            results: {spare: servers / 10, left: 500 USD - hardware}
            costs: {hardware: servers * 37 USD, power: 1 USD/month}
            month: 730 h
            """);

    assertThat(model.toText())
        .containsPattern("left +130.00 USD")
        .containsPattern("hardware +370.00 USD")
        .containsPattern("hardware in month 2 +740.00 USD")
        .contains("742");
    assertThat(model.toHtml())
        .containsSubsequence(
            "<td>hardware</td>", "370.00 USD", "<td>hardware in month 2</td>", "740.00 USD");
    assertThat(model.explain("left")).contains("= 500 USD - 370.00 USD").doesNotContain("740");
    assertThat(model.explain("hardware"))
        .containsSubsequence(
            "hardware = 370.00 USD", "= 10 * 37 USD", "hardware in month 2 = 740.00 USD");
    assertThat(model.value("hardware").text()).isEqualTo("740.00 USD");
    assertThat(model.with("servers", "10 to 10.1").toText())
        .containsPattern("hardware +37[\\d.]+ USD +37")
        .containsPattern("month 2 +74[\\d.]+ USD +74");
    assertThat(model.with("servers", "5").toJson())
        .contains("set for this run")
        .doesNotContain("the inventory");
  }

  @Test
  void showsEachValueInEachReport() {
    String html = MODEL.toHtml();
    MODEL
        .values()
        .forEach(value -> {
          assertThat(html).contains(value.text());
        });
    assertThat(html)
        .contains("examples, not offers", "2026-12-01")
        .doesNotContain("Likely mistakes");
    assertThat(MODEL.toJson()).contains("\"p95\"", "\"probabilityByMonth\"");
  }

  @Test
  void htmlReportIsSelfContained() {
    assertThat(MODEL.toHtml())
        .startsWith("<!doctype html>")
        .contains("prefers-color-scheme: dark", "Total cost of ownership", "<svg")
        .doesNotContain("<script", "src=", "href=", "url(", "@import");
  }

  @Test
  void showsTheWarnings() {
    CapacityModel model = CapacityModel.parse("m.yaml", "{inputs: {a: 1}, results: {b: 2}}");

    assertThat(model.toHtml()).contains("Likely mistakes", "no result uses a");
    assertThat(model.toJson()).contains("m.yaml:1: no result uses a");
  }

  /** Fails if a text is written as it is: a model could then run a script in the reader's page. */
  @Test
  void escapesTextsOfTheModel() throws Exception {
    CapacityModel hostile =
        CapacityModel.parse(
            "x.yaml",
            """
            model: '<script>alert("1")</script> & | \\'
            results: {a: {formula: 1, note: "<b>|\\t\\"quoted\\""}}
            architecture: {box: {title: '<i> & "', shows: a}}
            """);

    assertThat(hostile.toHtml()).doesNotContain("<script>", "<b>|", "<i>");
    assertThat(hostile.toJson()).contains("\\\"1\\\"", "\\t", "\\\\");
    assertThat(parse(hostile.toDiagram()).getElementsByTagName("text").item(0).getTextContent())
        .isEqualTo("<i> & \"");
  }

  @Test
  void drawsEachBoxAndEachArrow() throws Exception {
    Document diagram = parse(MODEL.toDiagram());

    assertThat(diagram.getElementsByTagName("text").getLength()).isGreaterThan(15);
    assertThat(MODEL.toDiagram())
        .contains(
            "1,518 servers", "(160 to 250)", "694,444 reads/s", "225 Gbps", "Application servers");
  }

  @Test
  void drawsAnArchitectureWhosePartsCallEachOther() throws Exception {
    CapacityModel circular =
        CapacityModel.parse(
            "x.yaml",
            """
            results: {a: 1}
            architecture:
              one: {calls: [two, three]}
              two: {calls: [three, one]}
              three: {calls: two}
              alone: {title: Alone}
            """);

    assertThat(parse(circular.toDiagram()).getElementsByTagName("text").getLength()).isEqualTo(4);
  }

  @Test
  void drawsChartsOfValuesOfOneKind() throws Exception {
    assertThat(MODEL.toCharts())
        .containsOnlyKeys(
            "Machines",
            "Storage",
            "Costs of the first month",
            "What moves app servers",
            "What moves cost of ownership",
            "monthly cost by month",
            "stored by month",
            "database primaries by month");
    for (String chart : MODEL.toCharts().values()) {
      parse(chart);
    }
    assertThat(CapacityModel.named("e-commerce").toCharts()).isEmpty();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CapacityModel.named("e-commerce").toDiagram())
        .withMessageContaining("has no `architecture`");
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(
            () -> CapacityModel.parse("x", "results: {a: 1 GB, b: 2 s}\ncharts: {c: [a, b]}"))
        .withMessageContaining("b is a time (s) and a a size (B)");
  }

  @Test
  void drawsALoadTest() throws Exception {
    List<LoadPoint> points =
        List.of(
            new LoadPoint(1, 100),
            new LoadPoint(4, 330),
            new LoadPoint(8, 480),
            new LoadPoint(16, 520));

    String curve =
        ScalabilityChart.file(ScalabilityAnalysis.of(points, ScalabilityLaw.USL), "a test");
    String line =
        ScalabilityChart.file(ScalabilityAnalysis.of(points, ScalabilityLaw.LINEAR), "a test");

    assertThat(parse(curve).getElementsByTagName("circle").getLength()).isEqualTo(4);
    assertThat(curve).contains("a test: Universal Scalability Law", "peak ");
    assertThat(line).doesNotContain("peak ");
    // Loads from 1 to 256: a logarithmic axis, with a tick for each doubling.
    assertThat(
            ScalabilityChart.file(
                ScalabilityAnalysis.of(
                    List.of(new LoadPoint(1, 9), new LoadPoint(16, 60), new LoadPoint(256, 70))),
                "wide"))
        .contains(">1<", ">2<", ">64<", ">256<");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "inputs: {a: 0 USD/month}\ncosts: {b: a}",
        "inputs: {a: {value: 0 USD/month, growth: 1 to 2 %/month}}\ncosts: {b: a}\nlimits: {b: 0 USD/month}",
        "inputs: {a: 0.000001 to 0.000002 USD/month}\ncosts: {b: a}",
        "inputs: {a: {value: 1 to 2 USD, growth: 5 %/month}}\ncosts: {b: a}\nownership: 1 month",
        "inputs: {a: 99.9 to 99.99 %}\nresults: {b: 'parallel(3, a, 100 %)'}",
        "inputs: {a: 1 to 5}\nresults: {b: 2 - a}\nlimits: {b: 1}",
        "inputs: {a: 500 to 1500 rps}\nresults: {b: 'queue_wait(a, 10 ms, 10)'}",
        "inputs: {a: 1e-200 to 1e-100}\nresults: {b: 1 / a}"
      })
  void writesEveryOutputOfAnUnusualModel(String entries) throws Exception {
    String title = "很长的标题 and a long title ".repeat(8);
    CapacityModel unusual =
        CapacityModel.parse(
                "x.yaml",
                """
                month: 730 h
                %s
                charts: {%2$s: [b]}
                architecture:
                  one: {title: %2$s, shows: b, calls: {two: a, one: b}}
                  two: {calls: {one: b}}
                """
                    .formatted(entries, title))
            .withTrials(200);

    List<String> outputs = new ArrayList<>(unusual.toCharts().values());
    outputs.add(unusual.toDiagram());
    for (String picture : outputs) {
      parse(picture);
    }
    outputs.addAll(
        List.of(unusual.toText(), unusual.toHtml(), unusual.toJson(), unusual.toTornado("b")));
    outputs.addAll(WorkbookTest.files(unusual).values());

    assertThat(outputs)
        .allSatisfy(text ->
            assertThat(text).doesNotContain("NaN", "Infinity", "undefined %", "0.0000 USD"));
  }

  @Test
  void marksTheAxesOfALoadTestWithRoundNumbers() {
    List<LoadPoint> points =
        List.of(new LoadPoint(1.9177, 9), new LoadPoint(30, 60), new LoadPoint(77_000, 70));

    assertThat(ScalabilityChart.file(ScalabilityAnalysis.of(points), "t"))
        .contains(">1<", ">1,000<", ">100,000<")
        .doesNotContain("1.9177");
  }

  private static Document parse(String xml) throws Exception {
    return DocumentBuilderFactory.newInstance()
        .newDocumentBuilder()
        .parse(new ByteArrayInputStream(xml.getBytes(StandardCharsets.UTF_8)));
  }
}
