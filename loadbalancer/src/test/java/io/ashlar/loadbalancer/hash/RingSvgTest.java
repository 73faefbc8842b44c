package io.ashlar.loadbalancer.hash;

import static io.ashlar.loadbalancer.hash.Keys.member;
import static io.ashlar.loadbalancer.hash.Keys.members;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.xml.sax.InputSource;

class RingSvgTest {

  @Test
  void rendersASelfContainedSvg() throws Exception {
    List<KeyOwner<String>> members = new ArrayList<>(members(3));
    members.add(member("<a & b>", 2));

    String svg = RingSvg.render("Four & one ring", HashRing.of(members, 20));

    Element root =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(svg)))
            .getDocumentElement();
    assertThat(root.getTagName()).isEqualTo("svg");
    assertThat(root.getElementsByTagName("path").getLength()).isEqualTo(4);
    assertThat(root.getElementsByTagName("rect").getLength()).isEqualTo(5);
    assertThat(svg).contains("prefers-color-scheme: dark").doesNotContain("NaN", "href", "url(");
  }

  /** Fails if an arc may be a whole circle: then nothing would be drawn. */
  @Test
  void drawsTheRingOfASingleOwner() {
    String svg = RingSvg.render("One", HashRing.of(members(1), 1));

    assertThat(svg)
        .contains("M225.0 97.0A165 165 0 0 1 225.0 427.0M225.0 427.0A165 165 0 0 1 225.0");
  }
}
