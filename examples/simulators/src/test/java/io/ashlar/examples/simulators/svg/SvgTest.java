package io.ashlar.examples.simulators.svg;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;

class SvgTest {
  @Test
  void writesWellFormedXmlAndEscapesLabels() throws Exception {
    Svg marks =
        new Svg()
            .line("grid", 0, 0, 1, 1)
            .circle("", 1.25, 2, 3)
            .polyline("series", new double[] {0, 1}, new double[] {2, 3});

    String text =
        new Svg().group("g", "", marks).text("small", 0, 0, "a < b & c").document("chart", 10, 10);

    var document =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new ByteArrayInputStream(text.getBytes(UTF_8)));
    assertThat(document.getElementsByTagName("text").item(0).getTextContent())
        .isEqualTo("a < b & c");
    assertThat(text).contains("points=\"0.0,2.0 1.0,3.0\"");
  }
}
