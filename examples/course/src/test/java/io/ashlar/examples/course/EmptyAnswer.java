package io.ashlar.examples.course;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A solution in which one of the learner's methods does nothing, or only returns a constant.
 *
 * @param method the header and the new body of that method
 * @param source the whole class
 */
record EmptyAnswer(Exercise exercise, String method, String source) {
  /** Matches a method or constructor of a formatted skeleton, from its header to its hint. */
  private static final Pattern UNFINISHED =
      Pattern.compile(
          "(?m)^  (?<header>\\w[^;{}]*\\{\n)(?<given>(?:    .*\n)*?)    throw new Todo\\(");

  private static final Pattern RETURN_TYPE = Pattern.compile("(\\w+)(?:<.*>)? \\w+\\(");

  /** Returns at least one answer for each method that the exercise's skeleton leaves unfinished. */
  static List<EmptyAnswer> allOf(Exercise exercise) throws IOException {
    String skeleton = Files.readString(exercise.skeleton()).replace("\r\n", "\n");
    String solution = Files.readString(exercise.solution()).replace("\r\n", "\n");
    List<EmptyAnswer> answers = new ArrayList<>();
    Matcher method = UNFINISHED.matcher(skeleton);
    while (method.find()) {
      String header = method.group("header");
      int start = solution.indexOf(header);
      if (start < 0) {
        throw new IllegalStateException(exercise.solution() + " has no method " + header);
      }
      String rest = solution.substring(solution.indexOf("\n  }\n", start));
      for (String body : emptyBodies(header)) {
        String empty = header + method.group("given") + body;
        answers.add(new EmptyAnswer(exercise, empty, solution.substring(0, start) + empty + rest));
      }
    }
    if (UNFINISHED.matcher(skeleton).replaceAll("").contains("new Todo(")) {
      throw new IllegalStateException(
          "Each Todo in " + exercise.skeleton() + " must be the last statement of a method");
    }
    return answers;
  }

  private static List<String> emptyBodies(String header) {
    String type = RETURN_TYPE.matcher(header).results().findFirst().orElseThrow().group(1);
    return switch (type) {
      case "void", "public" -> List.of(""); // A constructor has a modifier in place of a type.
      case "boolean" -> List.of("return false;", "return true;");
      case "int", "long", "double" -> List.of("return 0;");
      case "List" -> List.of("return List.of();");
      default -> List.of("return null;");
    };
  }

  @Override
  public String toString() {
    return exercise.name() + ": " + method.replaceAll("\\s+", " ") + " }";
  }
}
