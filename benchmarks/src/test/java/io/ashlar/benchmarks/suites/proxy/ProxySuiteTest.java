package io.ashlar.benchmarks.suites.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.jmh.Versions;
import io.ashlar.benchmarks.harness.load.Sessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each proxy does the work before it is measured; the results themselves are not judged here. */
@Tag("ci")
class ProxySuiteTest {
  private static final Duration BRIEF = Duration.ofMillis(100);

  private final Suite suite = ProxySuite.suite(new Versions(Path.of("nowhere")));

  @ParameterizedTest
  @EnumSource
  void proxyAddsTheClientAndKeepsItsConnection(ProxyProgram program) {
    String missing = program.before(0).missing().orElse("");
    assumeTrue(missing.isEmpty(), missing);

    assertThatCode(() -> new ProxyConformance().check(program.name())).doesNotThrowAnyException();
  }

  /** Also where the program is not installed. */
  @ParameterizedTest
  @EnumSource
  void everyProgramIsToldItsPorts(ProxyProgram program, @TempDir Path folder) throws IOException {
    List<String> command =
        program.before(12_345).command(Sessions.in(folder, note -> {}), folder, 23_456);

    StringBuilder settings = new StringBuilder(String.join(" ", command));
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        settings.append(Files.readString(file));
      }
    }
    assertThat(settings.toString()).contains("12345", "23456");
  }

  @Test
  void rejectsAProxyThatHidesItsClientsOrReconnects() {
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(() -> ProxyConformance.judge("[null] on 4 connection(s)"))
        .withMessageStartingWith("the server saw [null] on 4 connection(s) instead of");
  }

  @ParameterizedTest
  @ValueSource(classes = {SteadyLoad.class, FirstSeconds.class, RequestAllocation.class})
  void measurementsAreFoundByName(Class<?> type) {
    assertThat(Adapters.create(type.getName(), Counting.class)).isNotNull();
  }

  /** Red when the goals name a proxy that only exists where it is installed. */
  @Test
  void comparesFourProxies() {
    Case steady = suite.headlineCase();

    assertThat(steady.subjects())
        .extracting(Subject::name)
        .containsExactly("ashlar", "nginx", "haproxy", "caddy");
    assertThat(steady.missing(steady.subjects().get(0))).isEmpty();
  }

  @Test
  void measuresOursUnderASteadyLoad() throws IOException {
    Map<String, Double> figures = new SteadyLoad(200, BRIEF, BRIEF).count("ASHLAR");

    assertThat(figures).containsKeys(SteadyLoad.CPU, SteadyLoad.RATE, SteadyLoad.P99);
    assertThat(figures.values()).allSatisfy(figure -> assertThat(figure).isNotNegative());
  }

  @Test
  void measuresTheFirstSecondsOfOurs() throws IOException {
    Map<String, Double> figures = new FirstSeconds(BRIEF).count("ASHLAR");

    assertThat(figures.get(FirstSeconds.P99)).isPositive();
    assertThat(figures.get(FirstSeconds.START)).isPositive();
  }

  /** Red when the threads of the proxy have another name than the one that is looked for. */
  @Test
  void countsTheMemoryOfARequest() throws IOException {
    Map<String, Double> figures = new RequestAllocation(BRIEF, BRIEF).count("ASHLAR");

    assertThat(figures.get(RequestAllocation.ALLOCATION)).isPositive();
  }
}
