package io.ashlar.examples.course;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.ashlar.examples.course.Grader.Grade;
import io.ashlar.examples.course.Grader.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the B+tree lab catches the classic mistakes, explains them, and passes other designs.
 */
@Tag("long")
class BTreeLabTest {
  @TempDir Path folder;

  static List<LabMistake> classicMistakes() {
    return List.of(
        new LabMistake(
            "copies the separator in an inner split",
            1,
            Map.of("return keys.remove(middle);", "return keys.get(middle);"),
            "must move it up"),
        new LabMistake(
            "moves the separator out of a leaf",
            1,
            Map.of(
                "return right.keys.get(0);",
                "right.values.remove(0); return right.keys.remove(0);"),
            "The leaves have the keys"),
        new LabMistake(
            "searches on the wrong side of an equal separator",
            1,
            Map.of("index >= 0 ? index + 1 :", "index >= 0 ? index :"),
            "leaves an equal key"),
        new LabMistake(
            "inserts a key twice",
            1,
            Map.of("values.set(index, value);", "keys.add(index, key); values.add(index, value);"),
            "replace the value of a key that exists"),
        new LabMistake(
            "keeps the old value",
            1,
            Map.of("values.set(index, value);", ""),
            "replace the value of a key that exists"),
        new LabMistake(
            "never splits an inner node below the root",
            1,
            Map.of(
                "if (child.keys.size() > maxKeys)",
                "if (child.keys.size() > maxKeys && child.children().isEmpty())"),
            "may have to split too"),
        new LabMistake(
            "splits off only the last key",
            1,
            Map.of(
                "moveTail(keys, middle, right.keys);",
                "middle = maxKeys; moveTail(keys, middle, right.keys);"),
            "split it in the middle"),
        new LabMistake(
            "appends the new node at the end of its parent",
            1,
            Map.of("children.add(index + 1, right);", "children.add(right);"),
            "directly to the right of the old one"),
        new LabMistake(
            "searches all leaves",
            1,
            Map.of(
                "Leaf leaf = findLeaf(key);",
                "Node first = root; while (first instanceof Inner inner) first = inner.children.get(0); Leaf leaf = (Leaf) first; while (leaf.next != null && leaf.search(key) < 0) leaf = leaf.next;"),
            "only one child"),
        new LabMistake(
            "cuts the chain in a split",
            2,
            Map.of("right.next = next;", ""),
            "the new leaf takes over its link"),
        new LabMistake(
            "leaves a new leaf out of the chain",
            2,
            Map.of("next = right;", ""),
            "the old leaf links to the new one"),
        // The later tests of this phase would scan that leaf until the heap is full.
        new LabMistake(
            "links a new leaf to itself",
            2,
            Map.of("right.next = next;", "next = right; right.next = next;"),
            "the new leaf takes over its link"),
        new LabMistake(
            "includes the upper bound",
            2,
            Map.of("key.compareTo(to) >= 0", "key.compareTo(to) > 0"),
            "the upper bound is exclusive"),
        new LabMistake(
            "scans from the first leaf",
            2,
            Map.of(
                "Leaf leaf = findLeaf(from);",
                "Leaf leaf = findLeaf(first(root));",
                "  private Leaf findLeaf(K key) {",
                "private K first(Node node) { return node instanceof Inner inner ? first(inner.children.get(0)) : node.keys.get(0); } private Leaf findLeaf(K key) {",
                "    List<Map.Entry<K, V>> entries =",
                "if (root.keys.isEmpty()) return List.of(); List<Map.Entry<K, V>> entries ="),
            "Descend to the leaf of the lower bound"),
        new LabMistake(
            "scans to the last leaf",
            2,
            Map.of("          return entries;", "continue;"),
            "stop at the first key beyond the range"),
        new LabMistake(
            "never shrinks the root",
            3,
            Map.of("root = inner.children.get(0);", ""),
            "the merged node becomes the root"),
        new LabMistake(
            "keeps a merged leaf in the chain",
            3,
            Map.of("next = right.next;", ""),
            "take over the link of the right one"),
        new LabMistake(
            "drops the separator in an inner merge",
            3,
            Map.of("keys.add(separator);", ""),
            "pulls their separator down"),
        new LabMistake(
            "merges although it must borrow",
            3,
            Map.of("parent.children.get(left).keys.size() > maxKeys", "false"),
            "borrow otherwise"),
        new LabMistake(
            "repairs only leaves",
            3,
            Map.of(
                "child.keys.size() < minKeys",
                "child.keys.size() < minKeys && child.children().isEmpty()"),
            "check the parent too"),
        new LabMistake(
            "keeps the old separator after borrowing",
            3,
            Map.of(
                "parent.mergeChildren(left);",
                "K old = parent.keys.get(left); parent.mergeChildren(left);",
                "parent.splitChild(left);",
                "parent.splitChild(left); parent.keys.set(left, old);"),
            "update their separator"),
        new LabMistake(
            "removes a key without its value",
            3,
            Map.of("values.remove(index);", ""),
            "each value together with its key"),
        new LabMistake(
            "removes the first equal value",
            3,
            Map.of("values.remove(index);", "values.remove(values.get(index));"),
            "Different keys can have equal values"));
  }

  @ParameterizedTest
  @MethodSource("classicMistakes")
  void classicMistakeIsExplained(LabMistake mistake) throws Exception {
    mistake.failureIn(Exercise.BTREE_LAB, folder);
  }

  static List<Named<Map<String, String>>> correctVariations() {
    return List.of(
        named(
            "equal keys on the left, and the right sibling first",
            Map.of(
                "index >= 0 ? index + 1 :",
                "index >= 0 ? index :",
                "return right.keys.get(0);",
                "return keys.get(middle - 1);",
                "Math.max(0, index - 1)",
                "Math.min(index, parent.keys.size() - 1)")),
        named(
            "uneven splits of leaves, and a linear search in each node",
            Map.of(
                "moveTail(keys, middle, right.keys);",
                "middle = Math.min(maxKeys, keys.size() - minKeys); moveTail(keys, middle, right.keys);",
                "return Collections.binarySearch(keys, key);",
                "int at = 0; while (at < keys.size() && keys.get(at).compareTo(key) < 0) at++; return keys.indexOf(key) >= 0 ? at : -at - 1;")));
  }

  @ParameterizedTest
  @MethodSource("correctVariations")
  void correctVariationPasses(Map<String, String> changes) throws Exception {
    Grade grade = ChangedSolution.grade(Exercise.BTREE_LAB, changes, folder);

    assertThat(grade.status()).as(grade.details()).isEqualTo(Status.PASSED);
  }

  @Test
  void pageShowsAShrunkFailureWithTheTreeBeforeAndAfter() throws Exception {
    String failure = classicMistakes().get(0).failureIn(Exercise.BTREE_LAB, folder);

    assertThat(failure).containsSubsequence("order 3", "The tree before put(", "The tree after it");
    assertThat(Files.readString(CoursePageTest.lab("btree")))
        .contains(failure.lines().skip(1).limit(11).map(String::strip).toList());
  }

  @Test
  void pageShowsTheDrawingOfTheSolution() throws Exception {
    Grade grade = Grader.grade(Exercise.BTREE_DRAWING, Exercise.BTREE_DRAWING.solution());

    assertThat(grade.status()).as(grade.details()).isEqualTo(Status.PASSED);
    assertThat(Files.readString(CoursePageTest.lab("btree")))
        .contains(grade.details().lines().toList());
    assertThat(Path.of("target/btree.svg")).content().contains("<svg", ">15<");
  }
}
