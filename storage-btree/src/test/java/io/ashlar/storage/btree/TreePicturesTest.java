package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.picture.NodeShape;
import io.ashlar.storage.btree.picture.TreeFilm;
import io.ashlar.storage.btree.picture.TreeShape;
import io.ashlar.storage.btree.picture.TreeStep;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.w3c.dom.Element;

/** A tree can be looked at: as text, in Graphviz, as a picture and as a film. */
class TreePicturesTest {
  private int ids;

  private NodeShape leaf(String... keys) {
    int id = ++ids;
    return new NodeShape(id, true, List.of(keys), List.of(), id + 1, 2);
  }

  private NodeShape inner(List<String> keys, NodeShape... children) {
    return new NodeShape(100 + ++ids, false, keys, List.of(children), 0, 2);
  }

  /** The tree of order 3 with 1, 3, 5 ... 15, as textbooks draw it. */
  private TreeShape textbook() {
    ids = 0;
    NodeShape[] leaves = {
      leaf("1"), leaf("3"), leaf("5"), leaf("7"), leaf("9"), leaf("11"), leaf("13", "15")
    };
    NodeShape root =
        inner(
            List.of("5", "9"),
            inner(List.of("3"), leaves[0], leaves[1]),
            inner(List.of("7"), leaves[2], leaves[3]),
            inner(List.of("11", "13"), leaves[4], leaves[5], leaves[6]));
    return new TreeShape(3, 2, 3, 8, root);
  }

  private static TreeShape flat(List<String> keys, int leafCapacity) {
    List<NodeShape> leaves = new ArrayList<>();
    List<String> separators = new ArrayList<>();
    for (int i = 0; i < keys.size(); i += leafCapacity) {
      List<String> own = keys.subList(i, Math.min(keys.size(), i + leafCapacity));
      int next = i + leafCapacity < keys.size() ? leaves.size() + 2 : 0;
      leaves.add(new NodeShape(leaves.size() + 1, true, own, List.of(), next, leafCapacity));
      if (i > 0) {
        separators.add(own.get(0));
      }
    }
    NodeShape root = new NodeShape(9_999, false, separators, leaves, 0, 1_000);
    return new TreeShape(1_001, leafCapacity, 2, keys.size(), root);
  }

  static Stream<TreeShape> shapes() {
    List<String> thousand = IntStream.range(0, 1_000).mapToObj(String::valueOf).toList();
    List<String> awkward =
        List.of(
            "",
            " ",
            "a|b",
            "{x}",
            "<p0>",
            "\"quoted\"",
            "back\\slash",
            "&amp;",
            "line\nbreak",
            "\u0000",
            "żółw",
            "\ud83d\ude00",
            "\ud83d",
            "-->",
            "a very long key that is cut off");
    TreeShape empty = new TreeShape(3, 2, 1, 0, new NodeShape(1, true, List.of(), List.of(), 0, 2));
    return Stream.of(
        empty,
        new TreePicturesTest().textbook(),
        flat(awkward, 3),
        flat(thousand, 64),
        flat(thousand, 3));
  }

  @Test
  void writesALineForEachLevel() {
    String text = textbook().toText();

    assertThat(text)
        .isEqualTo(
            """
            [5, 9]
            [3] [7] [11, 13]
            [1] [3] | [5] [7] | [9] [11] [13, 15]
            """);
  }

  @ParameterizedTest
  @MethodSource("shapes")
  void producesValidGraphvizInput(TreeShape shape, @TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("tree.dot"), shape.toDot());
    Path errors = folder.resolve("errors");

    int exit;
    try {
      exit =
          new ProcessBuilder("dot", "-Tcanon", file.toString())
              .redirectOutput(folder.resolve("canonical").toFile())
              .redirectError(errors.toFile())
              .start()
              .waitFor();
    } catch (IOException e) {
      Assumptions.abort("dot is not installed (package graphviz)");
      return;
    }

    assertThat(errors).isEmptyFile();
    assertThat(exit).isZero();
  }

  @ParameterizedTest
  @MethodSource("shapes")
  void drawsWellFormedPicturesOfAnyTree(TreeShape shape) throws Exception {
    String svg = shape.toSvg();

    Element root =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new ByteArrayInputStream(svg.getBytes(StandardCharsets.UTF_8)))
            .getDocumentElement();
    assertThat(root.getTagName()).isEqualTo("svg");
    assertThat(Double.parseDouble(root.getAttribute("width"))).isBetween(300.0, 3_000.0);
  }

  @Test
  void showsKeysPointersLinksAndFill() {
    String svg = textbook().toSvg();

    assertThat(svg.split("class='key'", -1)).hasSize(1 + 2 + 1 + 1 + 2 + 8);
    assertThat(svg.split("class='pointer'", -1)).hasSize(1 + 3 + 7);
    assertThat(svg.split("class='link'", -1)).hasSize(1 + 6);
    assertThat(svg.split("class='full'", -1)).hasSize(1 + 4 + 7);
    assertThat(svg).contains("order 3 · height 3 · 8 entries in 7 leaves, 57 % full");
  }

  @Test
  void recordsEveryStepWithTheAffectedNodes() {
    TreeShape shape = textbook();
    TreeFilm film = new TreeFilm(() -> shape);

    film.take("before <15> goes");
    for (TreeStep.Kind kind : TreeStep.Kind.values()) {
      film.onStep(new TreeStep(kind, 1, 2));
    }

    assertThat(film.size()).isEqualTo(6);
    assertThat(film.toHtml())
        .contains("<b>1 / 6</b> before &lt;15&gt; goes", "SPLIT", "BORROW", "MERGE", "ROOT_GROW")
        .containsOnlyOnce("<style>")
        .doesNotContain("href", "src=", "url(");
    assertThat(film.toHtml().split("node marked", -1)).hasSize(1 + 5 * 2);
  }
}
