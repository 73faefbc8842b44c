package io.ashlar.examples.course;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.ashlar.examples.course.homework.Todo;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DisplayName;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;

/**
 * Compiles one answer to an exercise and runs the exercise's tests on it, up to the first phase
 * that fails. Each answer is compiled with only its prerequisites, so that an error in one does not
 * affect the others. Not thread-safe, because it redirects {@code System.out}.
 */
final class Grader {
  private static final String PACKAGE = Todo.class.getPackageName() + ".";
  private static final int MAX_FAILURES_SHOWN = 3;
  private static final int MAX_LINES_PER_FAILURE = 15;

  enum Status {
    TO_DO,
    DOES_NOT_COMPILE,
    FAILED,
    PASSED
  }

  /** A status with the hint, the compiler's errors, or the test's output and failures. */
  record Grade(Status status, String details) {}

  private Grader() {}

  static Grade grade(Exercise exercise, Path answer) throws IOException, ClassNotFoundException {
    // Several processes can grade the same exercise at the same time.
    Path classes = Files.createTempDirectory("answer");
    try {
      return grade(exercise, answer, classes);
    } finally {
      try (Stream<Path> files = Files.walk(classes)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  private static Grade grade(Exercise exercise, Path answer, Path classes)
      throws IOException, ClassNotFoundException {
    var output = new ByteArrayOutputStream();
    List<Path> sources = exercise.sources(answer);
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-encoding", "UTF-8", "-d", classes.toString()));
    sources.forEach(source -> arguments.add(source.toString()));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler.run(null, output, output, arguments.toArray(String[]::new)) != 0) {
      return new Grade(Status.DOES_NOT_COMPILE, output.toString());
    }
    PrintStream console = System.out;
    System.setOut(new PrintStream(output));
    try (var loader = new AnswerLoader(classes)) {
      for (String test : exercise.tests()) {
        Class<?> testClass = loader.loadClass(PACKAGE + test);
        List<Failure> failures = run(testClass);
        if (!failures.isEmpty()) {
          return failures.stream()
              .flatMap(failure -> causes(failure.getException()))
              .filter(Grader::isTodo)
              .map(todo ->
                  new Grade(Status.TO_DO, output + todo.getMessage() + location(todo, sources)))
              .findFirst()
              .orElseGet(() ->
                  new Grade(Status.FAILED, output + describe(failures, test, exercise, sources)));
        }
        if (exercise.tests().size() > 1) {
          System.out.println(testClass.getAnnotation(DisplayName.class).value() + " passed.");
        }
      }
      return new Grade(Status.PASSED, output.toString());
    } finally {
      System.setOut(console);
    }
  }

  private static List<Failure> run(Class<?> test) {
    var listener = new SummaryGeneratingListener();
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selectClass(test))
            // An endless loop ignores interrupts, so only another thread can report it.
            .configurationParameter("junit.jupiter.execution.timeout.default", "60 s")
            .configurationParameter(
                "junit.jupiter.execution.timeout.thread.mode.default", "SEPARATE_THREAD");
    LauncherFactory.create().execute(request.build(), listener);
    if (listener.getSummary().getTestsFoundCount() == 0) {
      throw new IllegalStateException(test.getName() + " has no tests");
    }
    return listener.getSummary().getFailures();
  }

  private static Stream<Throwable> causes(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause);
  }

  /** Compares names, because the answer's class loader has its own copy of the class. */
  private static boolean isTodo(Throwable cause) {
    return cause.getClass().getName().equals(Todo.class.getName());
  }

  private static String describe(
      List<Failure> failures, String test, Exercise exercise, List<Path> sources) {
    // A lab stops at its first failure, which tells a whole story and is therefore shown in full.
    int maxLines = exercise.isLab() ? Integer.MAX_VALUE : MAX_LINES_PER_FAILURE;
    return failures.stream()
        .limit(MAX_FAILURES_SHOWN)
        .map(failure ->
            describe(failure, test, maxLines) + location(failure.getException(), sources) + "\n")
        .collect(Collectors.joining());
  }

  /** Returns the test's name and message. */
  private static String describe(Failure failure, String test, int maxLines) {
    Throwable thrown = failure.getException();
    String message =
        String.valueOf(thrown instanceof AssertionError ? thrown.getMessage() : thrown);
    String heading = test + "." + failure.getTestIdentifier().getLegacyReportingName();
    return message
        .strip()
        .lines()
        .limit(maxLines)
        .collect(Collectors.joining("\n  ", heading + "\n  ", ""));
  }

  /** Returns a line that says where the answer threw, or an empty string if it did not. */
  private static String location(Throwable thrown, List<Path> sources) {
    List<String> files = sources.stream().map(source -> source.getFileName().toString()).toList();
    return causes(thrown)
        .flatMap(cause -> Stream.of(cause.getStackTrace()))
        .filter(frame -> files.contains(String.valueOf(frame.getFileName())))
        .map(frame -> "\n  at " + frame.getFileName() + ":" + frame.getLineNumber())
        .findFirst()
        .orElse("");
  }

  /** Loads the homework package again, with the answer in place of the skeleton. */
  private static final class AnswerLoader extends URLClassLoader {
    AnswerLoader(Path answer) throws IOException {
      super(
          new URL[] {answer.toUri().toURL(), origin(Todo.class), origin(Grader.class)},
          Grader.class.getClassLoader());
    }

    private static URL origin(Class<?> type) {
      return type.getProtectionDomain().getCodeSource().getLocation();
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (!name.startsWith(PACKAGE)) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : findClass(name);
    }
  }
}
