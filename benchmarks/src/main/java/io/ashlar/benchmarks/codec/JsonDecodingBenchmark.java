package io.ashlar.benchmarks.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Decodes a record of six fields from JSON, with {@code JsonCodec} and with Jackson's own binding.
 * Both use Jackson's parser. Only {@code JsonCodec} rejects duplicate members. Unlike Jackson's
 * binding, it does not share a table of field names between its parsers.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 2, time = 1)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class JsonDecodingBenchmark {
  private static final byte[] JSON =
      """
      {"id":54321,"name":"Customer 54321","email":"customer54321@example.org",\
      "orders":36,"balance":1234.5,"active":true}\
      """
          .getBytes(UTF_8);

  @Param({"ashlar-json", "json"})
  public String library;

  private ValueCodec codec;

  @Setup
  public void create() {
    codec = ValueCodec.of(library, Customer.class);
  }

  @Benchmark
  public Object decode() throws IOException {
    return codec.decode(JSON);
  }
}
