package io.ashlar.examples.course;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.course.Grader.Grade;
import io.ashlar.examples.course.Grader.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Changes to the solution of a lab, the phase that must notice them, and words of its advice. */
record LabMistake(String name, int phase, Map<String, String> changes, String advice) {
  private static final int MAX_FAILURE_LINES = 40;

  /** Requires that the phase fails with a short story that has the advice, and returns it. */
  String failureIn(Exercise lab, Path folder) throws IOException, ClassNotFoundException {
    Exercise onePhase = Exercise.select(lab.tests().get(phase - 1)).get(0);

    Grade grade = ChangedSolution.grade(onePhase, changes, folder);

    assertThat(grade.status()).as(grade.details()).isEqualTo(Status.FAILED);
    assertThat(grade.details()).contains(advice);
    assertThat(grade.details().lines()).hasSizeLessThan(MAX_FAILURE_LINES);
    return grade.details();
  }

  @Override
  public String toString() {
    return name;
  }
}
