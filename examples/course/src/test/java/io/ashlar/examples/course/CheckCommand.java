package io.ashlar.examples.course;

import io.ashlar.examples.course.Grader.Grade;
import io.ashlar.examples.course.Grader.Status;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The program behind {@code examples/course/check}. */
final class CheckCommand {
  private static final Map<String, Exercise> DRAWINGS =
      Map.of(
          "draw 2", Exercise.BTREE_DRAWING,
          "draw 8", Exercise.RAFT_DRAWING,
          "draw", Exercise.RAFT_DRAWING);

  private CheckCommand() {}

  public static void main(String[] arguments) throws IOException, ClassNotFoundException {
    System.exit(run(String.join(" ", arguments), System.out));
  }

  /**
   * Checks the selected exercises, or lists all if the selection is empty. Returns the exit code.
   */
  static int run(String selection, PrintStream out) throws IOException, ClassNotFoundException {
    Exercise drawing = DRAWINGS.get(selection);
    if (drawing != null) {
      Grade grade = Grader.grade(drawing, drawing.skeleton());
      out.println(grade.details().strip());
      return grade.status() == Status.PASSED ? 0 : 1;
    }
    boolean isOverview = selection.isEmpty();
    List<Exercise> exercises = isOverview ? Exercise.ALL : Exercise.select(selection);
    if (exercises.isEmpty()) {
      out.printf(
          "There is no exercise '%s'. Give a week from 1 to 12, or one of %s.%n",
          selection, Exercise.ALL.stream().map(Exercise::name).toList());
      return 2;
    }
    int passed = 0;
    for (Exercise exercise : exercises) {
      out.printf("week %2d  %-20s", exercise.week(), exercise.name());
      Grade grade = Grader.grade(exercise, exercise.skeleton());
      out.println(grade.status().name().toLowerCase(Locale.ROOT).replace('_', ' '));
      if (!isOverview) {
        out.println(("examples/course/" + exercise.skeleton() + "\n" + grade.details()).indent(2));
      }
      if (grade.status() == Status.PASSED) {
        passed++;
      }
    }
    out.printf("%d of %d passed.%n", passed, exercises.size());
    if (isOverview) {
      out.println("For hints and details, name a week: ./examples/course/check 1");
    }
    return isOverview || passed == exercises.size() ? 0 : 1;
  }
}
