package io.ashlar.benchmarks.codec;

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

/** Encodes or decodes one {@link Sample}. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 5, time = 400, timeUnit = TimeUnit.MILLISECONDS)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class EncodingBenchmark {
  @Param({"ashlar", "kryo", "fory", "ashlar-json", "json"})
  public String library;

  @Param("BEANS")
  public Sample sample;

  private ValueCodec codec;
  private Object value;
  private byte[] bytes;

  @Setup
  public void create() throws IOException {
    value = sample.create();
    codec = ValueCodec.of(library, value.getClass());
    bytes = codec.encode(value);
  }

  @Benchmark
  public byte[] encode() throws IOException {
    return codec.encode(value);
  }

  @Benchmark
  public Object decode() throws IOException {
    return codec.decode(bytes);
  }
}
