package io.ashlar.benchmarks.suites.examples;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Conditions;
import io.ashlar.benchmarks.harness.Measurement;
import io.ashlar.benchmarks.harness.MeasurementException;
import io.ashlar.benchmarks.harness.Round;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.benchmarks.harness.Subject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/** A case that runs the start script of an example. */
abstract class ExampleCase implements Case {
  static final Subject OURS = Subject.ours("ashlar", "the example", "this checkout");

  /** Differs from the ports of the READMEs, where an example may be running. */
  static final int PORT = 9_600;

  private final Path folder;

  ExampleCase(Path folder) {
    this.folder = folder;
  }

  /** Measures one subject once, and checks the work that it measures. */
  abstract Map<String, Double> run(Subject subject, Session session)
      throws IOException, InterruptedException;

  final Prompt start(Session session, Map<String, String> settings) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(folder.resolve("start").toString());
    builder.environment().putAll(settings);
    builder.environment().put("PORT", Integer.toString(PORT));
    builder.environment().put("JAVA_HOME", session.jdk().toString());
    return new Prompt(builder);
  }

  @Override
  public final String suite() {
    return ExamplesSuite.NAME;
  }

  @Override
  public List<Subject> subjects() {
    return List.of(OURS);
  }

  /** Builds the example. The invalid setting ends it before it starts a process. */
  @Override
  public final Conditions prepare(List<Subject> planned, Session session) {
    try (Prompt build = start(session, Map.of("MODE", "build"))) {
      Object unused = build.await("MODE=build");
      return Conditions.NONE;
    } catch (IOException e) {
      throw new MeasurementException(folder + " cannot be built", e);
    }
  }

  @Override
  public final Measurement measure(Subject subject, Round round) throws InterruptedException {
    try {
      return Measurement.of(run(subject, round.session()));
    } catch (IOException | CompletionException e) {
      throw new MeasurementException(name() + " has failed: " + e, e);
    }
  }

  static double secondsSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }
}
