package io.ashlar.benchmarks.streams;

import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.processor.api.FixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyProcessorContext;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.internals.InternalProcessorContext;
import org.apache.kafka.streams.processor.internals.ProcessorNode;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;

/**
 * The task of one partition, without a broker. Not thread-safe.
 *
 * <p>Kafka's test driver sets the task up. Its input topics would commit after each record, which
 * flushes the stores, whereas an application commits every 30 seconds by default. This class
 * therefore passes records to the operator directly, as a stream thread does between two commits.
 */
@SuppressWarnings("NullAway.Init") // The driver's constructor initializes the source.
final class Partition implements AutoCloseable {
  /** The 99 bytes that follow the timestamp's parity digit in a value of 100 bytes. */
  private static final String PAYLOAD = "0123456789abcdefghijklmnopqrstuvw".repeat(3);

  private final TopologyTestDriver driver;
  private InternalProcessorContext<String, String> context;
  private ProcessorNode<?, ?, ?, ?> source;
  private long offset;

  Partition(
      String library,
      Operator operator,
      Path folder,
      long recordCacheBytes,
      BiConsumer<Object, Object> results) {
    this(
        library,
        operator::apply,
        folder,
        Map.of(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, recordCacheBytes),
        results);
  }

  Partition(
      String library,
      Function<KStream<String, String>, KStream<?, ?>> operator,
      Path folder,
      Map<String, ?> settings,
      BiConsumer<Object, Object> results) {
    StreamsBuilder builder = new StreamsBuilder();
    operator
        .apply(
            builder.stream("input", Consumed.with(Serdes.String(), Serdes.String()))
                .processValues(Source::new))
        .foreach(results::accept);
    Properties properties = new Properties();
    properties.put(StreamsConfig.STATE_DIR_CONFIG, folder.toString());
    properties.putAll(settings);
    properties.put(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, suppliers(library));
    driver = new TopologyTestDriver(builder.build(), properties);
  }

  private static String suppliers(String library) {
    return switch (library) {
      case "ashlar" -> "io.ashlar.kafka.streams.LsmStoreSuppliers";
      case "kafka" -> BuiltInDslStoreSuppliers.ROCKS_DB.getClass().getName();
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  void process(String key, long timestamp) {
    process(key, timestamp, PAYLOAD);
  }

  void process(String key, long timestamp, String payload) {
    RecordHeaders headers = new RecordHeaders();
    context.setRecordContext(new ProcessorRecordContext(timestamp, offset++, 0, "input", headers));
    context.setCurrentNode(source);
    context.forward(new Record<>(key, timestamp % 2 + payload, timestamp, headers));
  }

  @Override
  public void close() {
    context.setCurrentNode(null);
    // One record makes the driver commit, which empties the record cache while the task still runs.
    driver.createInputTopic("input", new StringSerializer(), new StringSerializer()).pipeInput("");
    driver.close();
  }

  /** Marks the place in the topology at which records enter. */
  private final class Source implements FixedKeyProcessor<String, String, String> {
    @Override
    public void init(FixedKeyProcessorContext<String, String> opened) {
      context = (InternalProcessorContext<String, String>) opened;
      source = context.currentNode();
    }

    @Override
    public void process(FixedKeyRecord<String, String> record) {}
  }
}
