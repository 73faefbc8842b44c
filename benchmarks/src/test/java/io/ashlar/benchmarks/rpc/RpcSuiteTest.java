package io.ashlar.benchmarks.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.jmh.JmhCase;
import io.ashlar.benchmarks.jmh.Versions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each adapter does the work before it is timed. */
@Tag("ci")
class RpcSuiteTest {
  private static final Suite SUITE = RpcSuite.suite(new Versions(Path.of("nowhere")));

  static Stream<JmhCase> cases() {
    return SUITE.cases().stream().filter(JmhCase.class::isInstance).map(JmhCase.class::cast);
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        AshlarCalling.class,
        GrpcCalling.class,
        HttpCalling.class,
        NettyCalling.class,
        RsocketCalling.class
      })
  void adapterReturnsThePayload(Class<?> adapter) {
    assertThatCode(() -> new CallingConformance().check(adapter.getName()))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void caseNamesAnExistingBenchmark(JmhCase timed) {
    assertThat(Arrays.stream(RpcBenchmark.class.getMethods()).map(method -> method.getName()))
        .contains(timed.benchmark().substring(timed.benchmark().lastIndexOf('.') + 1));
  }

  @Test
  void measuresTheLatencyOfConsecutiveCalls() {
    Duration instant = Duration.ofMillis(1);

    Map<String, Double> quantiles =
        new CallLatency(instant, instant).count(NettyCalling.class.getName());

    assertThat(quantiles).containsOnlyKeys("p50", "p99");
    assertThat(quantiles.get("p50")).isPositive().isLessThanOrEqualTo(quantiles.get("p99"));
  }

  @Test
  void benchmarkMakesItsCallsThroughTheAdapter() {
    RpcBenchmark.Pair pair = new RpcBenchmark.Pair();
    pair.adapter = AshlarCalling.class.getName();
    pair.start();
    try {
      RpcBenchmark benchmark = new RpcBenchmark();
      assertThatCode(() -> benchmark.window(pair)).doesNotThrowAnyException();
      assertThat(benchmark.blocking(pair)).isEqualTo(Calling.payload());
    } finally {
      pair.close();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {AshlarRemote.class, GrpcRemote.class})
  void allWorkloadsRunBetweenTwoProcesses(Class<?> adapter) throws IOException {
    assertThat(new TwoProcesses(0.01).count(adapter.getName()))
        .containsOnlyKeys(SUITE.headlineCase().metrics().stream().map(Metric::name).toList());
  }

  @ParameterizedTest
  @ValueSource(classes = {Encoding.Compact.class, Encoding.Json.class, ProtobufEncoding.class})
  void recordHasAboutOneKibibyte(Class<?> adapter) throws IOException {
    assertThat(new RoundTrips(Duration.ZERO).count(adapter.getName()).get("size"))
        .isBetween(900.0, 2_300.0);
  }

  /** Responds with other bytes. */
  public static final class Wrong implements Calling {
    @Override
    public void call(Consumer<byte[]> answer) {
      answer.accept(new byte[SIZE]);
    }

    @Override
    public byte[] callAndWait() {
      return new byte[SIZE];
    }

    @Override
    public void close() {}
  }

  @Test
  void wrongAnswersAreNotTimed() {
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(() -> new CallingConformance().check(Wrong.class.getName()));
  }
}
