package io.ashlar.kafka.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kafka.streams.CountingApplication.Moment;
import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills an application five times for each seed, and restarts it on its state directory, with a
 * real broker. Each run gets one more record for each key, so every key's results must be 1, 2, 3
 * and so on.
 */
@Tag("long")
@Tag("generated")
@Timeout(900)
@ExtendWith(ChildOutputOnFailure.class)
class ExactlyOnceTest {
  private static KafkaServer broker;

  @TempDir Path directory;
  private final long midnight = Instant.now().truncatedTo(ChronoUnit.DAYS).toEpochMilli();
  private String id;
  private String format;
  private int round;

  @BeforeAll
  static void startBroker() {
    broker = KafkaServer.start("num.partitions=1");
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  @Seeds(value = 6, longTier = 1, quick = 1)
  void everyResultIsExactAfterKillsAtAnyMoment(SeededRandom random) throws Exception {
    id = "counter" + Long.toHexString(random.nextLong());
    format = random.nextBoolean() ? "default" : "headers";
    List<Moment> moments =
        new ArrayList<>(
            List.of(
                Moment.IN_TRANSACTION,
                Moment.AFTER_FLUSH,
                Moment.DURING_COMMIT,
                Moment.AFTER_CLEAN_STOP));
    Collections.shuffle(moments, new Random(random.nextLong()));
    // Only after a commit and a kill is there certainly something to restore.
    moments.add(
        random.nextInt(moments.indexOf(Moment.AFTER_CLEAN_STOP), moments.size()) + 1,
        Moment.DURING_RESTORE);

    for (Moment moment : moments) {
      if (moment == Moment.AFTER_CLEAN_STOP) {
        new CountingApplication(nextRound(Moment.NEVER, random)).run();
      }
      try (ChildJvm child =
          ChildJvm.builder(CountingApplication.class)
              .jvmArguments("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
              .arguments(nextRound(moment, random))
              .timeLimit(Duration.ofMinutes(4))
              .start()) {
        assertThat(child.awaitExit()).as("halted %s", moment).isEqualTo(CountingApplication.HALTED);
      }
    }
    new CountingApplication(nextRound(Moment.NEVER, random)).run();

    Map<String, List<Integer>> results = committedResults();
    List<Integer> expected = IntStream.rangeClosed(1, round).boxed().toList();
    Map<String, Long> wrongKeys =
        results.keySet().stream()
            .filter(key -> !results.get(key).equals(expected))
            .collect(
                Collectors.groupingBy(
                    key -> key.substring(0, key.indexOf(' ')), Collectors.counting()));
    System.out.println("kills " + moments + ", format " + format + ", wrong keys " + wrongKeys);
    assertThat(wrongKeys).isEmpty();
    assertThat(results.size())
        .isEqualTo(CountingApplication.KINDS.size() * CountingApplication.KEYS);
  }

  /** Sends one record for each key, and returns the arguments of the application's next run. */
  private String[] nextRound(Moment moment, SeededRandom random) throws Exception {
    round++;
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            broker.bootstrapServers(),
            "max.in.flight.requests.per.connection",
            1);
    List<Future<?>> sent = new ArrayList<>();
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (String kind : CountingApplication.KINDS) {
        for (int key = 0; key < CountingApplication.KEYS; key++) {
          sent.add(
              producer.send(
                  new ProducerRecord<>(
                      id + kind, 0, midnight + round, kind + " " + key, "" + round)));
        }
      }
    }
    for (Future<?> acknowledgement : sent) {
      acknowledgement.get();
    }
    return new String[] {
      broker.bootstrapServers(),
      directory.toString(),
      id,
      format,
      "" + round,
      moment.name(),
      "" + random.nextLong()
    };
  }

  private Map<String, List<Integer>> committedResults() {
    TopicPartition counts = new TopicPartition(id + "counts", 0);
    Map<String, List<Integer>> results = new HashMap<>();
    try (var all = consumer("read_uncommitted");
        var committed = consumer("read_committed")) {
      long end = all.endOffsets(List.of(counts)).get(counts);
      committed.assign(List.of(counts));
      committed.seek(counts, 0);
      while (committed.position(counts) < end) {
        for (var row : committed.poll(Duration.ofMillis(100))) {
          results
              .computeIfAbsent(row.key(), key -> new ArrayList<>())
              .add(Integer.valueOf(row.value()));
        }
      }
    }
    return results;
  }

  private static KafkaConsumer<String, String> consumer(String isolation) {
    return new KafkaConsumer<>(
        Map.of("bootstrap.servers", broker.bootstrapServers(), "isolation.level", isolation),
        new StringDeserializer(),
        new StringDeserializer());
  }
}
