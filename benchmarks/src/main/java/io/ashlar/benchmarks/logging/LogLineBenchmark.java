package io.ashlar.benchmarks.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.encoder.Encoder;
import io.ashlar.logging.JsonLineEncoder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import net.logstash.logback.encoder.LogstashEncoder;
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
import org.slf4j.event.KeyValuePair;

/**
 * Formats a new event and encodes it as JSON, without writing it anywhere. Both encoders have their
 * default settings, with which only Ashlar looks for secrets.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 4, time = 1)
@Fork(
    value = 3,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class LogLineBenchmark {
  private static final Map<String, String> MDC =
      Map.of(
          "traceId", "4bf92f3577b34da6a3ce929d0e0e4736",
          "spanId", "00f067aa0ba902b7",
          "tenant", "north",
          "requestId", "7c9e6679-7425-40de-944b-e07fc1f90ae7");
  private static final List<KeyValuePair> PAIRS =
      List.of(
          new KeyValuePair("orderId", 48_213L),
          new KeyValuePair("customer", "ada"),
          new KeyValuePair("cents", 1_900),
          new KeyValuePair("currency", "EUR"),
          new KeyValuePair("express", true));
  private static final List<Product> PRODUCTS =
      IntStream.range(0, 1_000).mapToObj(i -> new Product(i, "tea" + i, 100 + i)).toList();

  @Param({"ashlar", "logstash"})
  public String library;

  private Logger logger;
  private Encoder<ILoggingEvent> encoder;

  /** Its list takes more than 32,000 characters, of which Ashlar cuts out the middle. */
  private record Product(long id, String name, int cents) {}

  @Setup
  public void start() {
    LoggerContext context = new LoggerContext();
    logger = context.getLogger("shop.Orders");
    encoder =
        switch (library) {
          case "ashlar" -> Ashlar.encoder();
          case "logstash" -> Logstash.encoder();
          default -> throw new IllegalArgumentException("unknown library: " + library);
        };
    encoder.setContext(context);
    encoder.start();
  }

  @Benchmark
  public byte[] pairs() {
    LoggingEvent event = event("Order placed");
    event.setMDCPropertyMap(MDC);
    event.setKeyValuePairs(PAIRS);
    return encoder.encode(event);
  }

  @Benchmark
  @OutputTimeUnit(TimeUnit.MICROSECONDS)
  public byte[] records() {
    LoggingEvent event = event("Loaded {}", PRODUCTS);
    event.setMDCPropertyMap(Map.of());
    return encoder.encode(event);
  }

  private LoggingEvent event(String message, Object... arguments) {
    return new LoggingEvent("", logger, Level.INFO, message, null, arguments);
  }

  private static final class Ashlar {
    static Encoder<ILoggingEvent> encoder() {
      return new JsonLineEncoder();
    }
  }

  private static final class Logstash {
    static Encoder<ILoggingEvent> encoder() {
      return new LogstashEncoder();
    }
  }
}
