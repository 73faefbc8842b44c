package io.ashlar.benchmarks.streams;

import java.time.Duration;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.WindowStore;

/** A stateful operator of Kafka Streams, without a changelog. */
public enum Operator {
  /** Counts the records of each key. */
  COUNT,

  /** Counts the records of each key in windows of a minute. */
  WINDOWED_COUNT,

  /**
   * Joins the records that have even timestamps with those that have odd ones, if they are at most
   * a minute apart.
   */
  JOIN;

  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** Adds the operator to a stream whose values begin with the parity of their timestamps. */
  KStream<?, ?> apply(KStream<String, String> input) {
    return switch (this) {
      case COUNT ->
          input.groupByKey().count(Operator.<KeyValueStore<Bytes, byte[]>>counts()).toStream();
      case WINDOWED_COUNT ->
          input
              .groupByKey()
              .windowedBy(TimeWindows.ofSizeAndGrace(MINUTE, MINUTE))
              .count(Operator.<WindowStore<Bytes, byte[]>>counts())
              .toStream();
      case JOIN ->
          input
              .filter((key, value) -> value.startsWith("0"))
              .join(
                  input.filter((key, value) -> value.startsWith("1")),
                  String::concat,
                  JoinWindows.ofTimeDifferenceWithNoGrace(MINUTE),
                  StreamJoined.with(Serdes.String(), Serdes.String(), Serdes.String())
                      .withLoggingDisabled());
    };
  }

  private static <S extends StateStore> Materialized<String, Long, S> counts() {
    return Materialized.<String, Long, S>with(Serdes.String(), Serdes.Long()).withLoggingDisabled();
  }
}
