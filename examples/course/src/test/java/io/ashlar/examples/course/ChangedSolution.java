package io.ashlar.examples.course;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.course.Grader.Grade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Grades a copy of our solution in which some pieces of the text are replaced. */
final class ChangedSolution {
  private ChangedSolution() {}

  /**
   * Grades a changed solution.
   *
   * @param changes maps pieces of the solution or its prerequisites to their replacements
   * @param folder an empty folder for the copy
   */
  static Grade grade(Exercise exercise, Map<String, String> changes, Path folder)
      throws IOException, ClassNotFoundException {
    Set<String> unused = new HashSet<>(changes.keySet());
    for (Path file : exercise.sources(exercise.solution())) {
      String source = read(file);
      unused.removeIf(source::contains);
      for (Map.Entry<String, String> change : new TreeMap<>(changes).entrySet()) {
        source = source.replace(change.getKey(), change.getValue());
      }
      Path copy = folder.resolve(file);
      Files.createDirectories(copy.getParent());
      Files.writeString(copy, source);
    }
    assertThat(unused).as("pieces that the solution no longer has").isEmpty();
    return Grader.grade(exercise, folder.resolve(exercise.solution()));
  }

  static String read(Path file) throws IOException {
    return Files.readString(file).replace("\r\n", "\n");
  }
}
