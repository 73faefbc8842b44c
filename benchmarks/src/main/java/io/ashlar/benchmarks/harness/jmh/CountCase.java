package io.ashlar.benchmarks.harness.jmh;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Measurement;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Round;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.fork.CountMain;
import io.ashlar.testkit.process.ChildJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A case that is counted, not timed: bytes per entry, files written. The child has the same heap
 * and flags as in timed cases, because object sizes depend on them.
 *
 * @param suite name of the suite
 * @param name name of the case
 * @param title what is counted
 * @param counting name of the {@link io.ashlar.benchmarks.harness.fork.Counting} class
 * @param conformance name of the {@link io.ashlar.benchmarks.harness.fork.Conformance} class
 * @param tool folder of libraries that the count needs, for example {@code footprint}
 * @param toolFlags JVM flags that the count needs
 * @param metrics the metrics of the count
 * @param contenders the contenders, ours first
 */
public record CountCase(
    String suite,
    String name,
    String title,
    String counting,
    String conformance,
    String tool,
    List<String> toolFlags,
    List<Metric> metrics,
    List<Contender> contenders)
    implements Case {

  /** Ends a child that hangs. The longest case fills a store and then runs for ten minutes. */
  private static final Duration LIMIT = Duration.ofMinutes(15);

  private static final ObjectMapper JSON = new ObjectMapper();

  public CountCase {
    toolFlags = List.copyOf(toolFlags);
    metrics = List.copyOf(metrics);
    contenders = List.copyOf(contenders);
  }

  /** Returns the same case with further JVM flags. */
  public CountCase withFlags(String... further) {
    List<String> flags = Stream.concat(toolFlags.stream(), Stream.of(further)).toList();
    return new CountCase(
        suite, name, title, counting, conformance, tool, flags, metrics, contenders);
  }

  @Override
  public List<Subject> subjects() {
    return contenders.stream().map(Contender::subject).toList();
  }

  @Override
  public Optional<String> missing(Subject subject) {
    return Contender.of(contenders, subject).missing();
  }

  @Override
  public Measurement measure(Subject subject, Round round) throws InterruptedException {
    Session session = round.session();
    try {
      Path result = Files.createTempFile(session.scratch(), "count", ".json");
      try {
        Forks.run(child(subject, result, session));
        String text = Files.readString(result);
        Map<String, Double> values = JSON.readValue(text, new TypeReference<>() {});
        return new Measurement(values, text);
      } finally {
        Files.deleteIfExists(result);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ChildJvm.Builder child(Subject subject, Path result, Session session) {
    Contender contender = Contender.of(contenders, subject);
    return ChildJvm.builder(CountMain.class)
        .javaHome(session.jdk())
        .jvmArguments(
            Stream.of(session.jvmFlags(), toolFlags, contender.flags())
                .flatMap(List::stream)
                .toArray(String[]::new))
        .classPath(ClassPath.of(session, tool, suite, contender.library()))
        .arguments(conformance, counting, contender.adapter(), result.toString())
        .timeLimit(LIMIT);
  }
}
