package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.BTreeRun.Phase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The run behind {@code check draw 2}. It needs only phase 1 of the B+tree lab. */
class BTreeDrawingTest {
  private static final int ORDER = 3;
  private static final List<Integer> KEYS = List.of(1, 3, 5, 7, 9, 11, 13, 15);

  @Test
  void drawsATreeOfEightKeys() throws IOException {
    BTreeShape shape = BTreeRun.check(Phase.INSERTION, ORDER, BTreeWorkloads.puts(KEYS));

    Path folder = Files.createDirectories(Path.of("target"));
    Files.writeString(folder.resolve("btree.svg"), shape.toPicture(hasChain(shape)).toSvg());
    System.out.println("Your tree of order " + ORDER + ", after inserting " + KEYS + ":");
    System.out.print(shape.toString().indent(2));
    System.out.println("picture: examples/course/target/btree.svg");
  }

  /** The picture has the links between the leaves once they are right. */
  private static boolean hasChain(BTreeShape shape) {
    try {
      shape.checkChain();
      return true;
    } catch (BTreeViolation | Todo | RuntimeException notYet) {
      return false;
    }
  }
}
