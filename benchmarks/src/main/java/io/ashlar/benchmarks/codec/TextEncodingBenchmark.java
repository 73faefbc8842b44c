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

/**
 * Encodes a string of 10 KB. As in an application, the JVM has first encoded other types and other
 * scripts. Otherwise the JIT would specialize the JDK's string code for one kind of text. Fory
 * copies a string's internal array, whereas the others write UTF-8.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 5, time = 400, timeUnit = TimeUnit.MILLISECONDS)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class TextEncodingBenchmark {
  private static final int EARLIER_ROUNDS = 2_000;

  /** The kinds of text. */
  public enum Script {
    ASCII("Your order has left our warehouse and arrives soon. ".repeat(192)),
    JAPANESE("ご注文の商品は倉庫から発送されました。".repeat(175));

    final String text;

    Script(String text) {
      this.text = text;
    }
  }

  @Param({"ashlar", "kryo", "fory"})
  public String library;

  @Param("ASCII")
  public Script script;

  private ValueCodec codec;

  @Setup
  public void encodeOtherValues() throws IOException {
    codec = ValueCodec.of(library, String.class);
    Object order = Sample.BEANS.create();
    ValueCodec orders = ValueCodec.of(library, order.getClass());
    for (int round = 0; round < EARLIER_ROUNDS; round++) {
      orders.encode(order);
      for (Script each : Script.values()) {
        codec.encode(each.text);
        codec.encode(each.text.substring(0, 20));
      }
    }
  }

  @Benchmark
  public byte[] encode() throws IOException {
    return codec.encode(script.text);
  }
}
