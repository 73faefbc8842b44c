package io.ashlar.loadbalancer.hash;

import static io.ashlar.loadbalancer.hash.Keys.member;
import static io.ashlar.loadbalancer.hash.Keys.members;
import static io.ashlar.loadbalancer.hash.Keys.without;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.xml.sax.InputSource;

class RingAnalyzerTest {

  @Test
  void measuresHowEvenlyKeysAreDistributed() {
    // Two members on four slots of a ring of the analyst's own making: three, and one.
    List<KeyOwner<String>> members = members(2);
    HashRing<String> ring =
        new HashRing<>(members, new long[] {0xbfffffffffffffffL, -1}, new int[] {0, 1}, null);

    KeyDistribution balance = RingAnalyzer.balance(ring);

    assertThat(balance.share(0)).isCloseTo(0.75, within(1e-6));
    assertThat(balance.relative(1)).isCloseTo(0.5, within(1e-5));
    assertThat(balance.peak()).isCloseTo(1.5, within(1e-5));
    assertThat(balance.least()).isCloseTo(0.5, within(1e-5));
    assertThat(balance.deviation()).isCloseTo(0.5, within(1e-5));
  }

  @Test
  void measuresSharesAgainstWeights() {
    MaglevTable<String> table =
        MaglevTable.of(List.of(member("a", 1), member("b", 3), member("none", 0)), 65_537);

    KeyDistribution balance = RingAnalyzer.balance(table);

    assertThat(balance.share(1)).isCloseTo(0.75, within(0.001));
    assertThat(balance.deviation()).isLessThan(0.001);
  }

  @Test
  void reportsWhichKeysMoveBetweenMembers() {
    List<KeyOwner<String>> members = members(10);
    HashRing<String> all = HashRing.of(members, 150);
    HashRing<String> others = HashRing.of(without(members, "n3"), 150);
    double share = RingAnalyzer.balance(all).share(3);

    KeyMovement leave = RingAnalyzer.migration(all, others);
    KeyMovement join = RingAnalyzer.migration(others, all);

    assertThat(leave.moved()).isCloseTo(share, within(1e-9));
    assertThat(leave.movedNeedlessly()).isZero();
    assertThat(leave.share("n3", "n4")).isBetween(0.001, share);
    assertThat(leave.share("n5", "n4")).isZero();
    assertThat(join.moved()).isCloseTo(share, within(1e-9));
    assertThat(join.movedNeedlessly()).isZero();
    assertThatThrownBy(() -> leave.share("n1", "n3")).hasMessageContaining("id=n3 is not among");
  }

  /** Numbering members and taking the rest of a division is what all this is not. */
  @Test
  void detectsUnnecessaryKeyMovement() {
    List<KeyOwner<String>> members = members(10);

    KeyMovement migration =
        RingAnalyzer.migration(
            MaglevTable.of(members, 11), MaglevTable.of(without(members, "n0"), 11));

    assertThat(migration.movedNeedlessly()).isPositive().isLessThan(migration.moved());
  }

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

  /** Red when an arc may be a whole circle: then nothing would be drawn. */
  @Test
  void drawsTheRingOfASingleOwner() {
    String svg = RingSvg.render("One", HashRing.of(members(1), 1));

    assertThat(svg)
        .contains("M225.0 97.0A165 165 0 0 1 225.0 427.0M225.0 427.0A165 165 0 0 1 225.0");
  }
}
