package io.ashlar.examples.streams;

import static java.util.Objects.requireNonNull;

import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.process.ChildJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;

/** Kills one of two instances of {@link VisitCounter}, restarts it, and checks every count. */
public final class TwoInstances implements AutoCloseable {
  private static final int USERS = 12_000;
  private static final int LATER_VISITS = 4_000;
  private static final Duration TIME_LIMIT = Duration.ofMinutes(2);

  private final Path directory;
  private final Consumer<String> out;

  /** The transaction of a killed instance hides all later results until the broker aborts it. */
  private final KafkaServer broker =
      KafkaServer.start("transaction.abort.timed.out.transaction.cleanup.interval.ms=500");

  private final KafkaProducer<String, String> visits;
  private final KafkaConsumer<String, Long> counts;
  private final Map<String, ChildJvm> instances = new TreeMap<>();

  /** The counts that the application must arrive at. */
  private final Map<String, Long> model = new HashMap<>();

  private final Map<String, Long> committed = new HashMap<>();
  private long eventMillis = System.currentTimeMillis();

  TwoInstances(Path directory, Consumer<String> out)
      throws ExecutionException, InterruptedException {
    this.directory = directory;
    this.out = out;
    Map<String, Object> client = new HashMap<>();
    client.put("bootstrap.servers", broker.bootstrapServers());
    try (Admin admin = Admin.create(client)) {
      NewTopic input = new NewTopic(VisitCounter.VISITS, 4, (short) 1);
      NewTopic output = new NewTopic(VisitCounter.COUNTS, 1, (short) 1);
      admin.createTopics(List.of(input, output)).all().get();
    }
    visits = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
    client.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
    counts = new KafkaConsumer<>(client, new StringDeserializer(), new LongDeserializer());
    counts.assign(List.of(new TopicPartition(VisitCounter.COUNTS, 0)));
  }

  public static void main(String[] arguments) throws Exception {
    Consumer<String> console = System.out::println;
    console.accept("Starting a broker, and the instances a and b.");
    Path directory = Files.createTempDirectory("ashlar-streams-");
    try (TwoInstances demo = new TwoInstances(directory, console)) {
      demo.run();
    } finally {
      Utils.delete(directory.toFile());
    }
  }

  void run() {
    SplittableRandom random = new SplittableRandom(1);
    start("a", "b");
    send(IntStream.range(0, USERS));
    verify("a and b run");

    int rowsBefore = committed.size();
    send(random.ints(LATER_VISITS, 0, USERS));
    await("the first new result", () -> committed.size() > rowsBefore);
    send(random.ints(LATER_VISITS, 0, USERS));
    requireNonNull(instances.remove("b")).kill();
    verify("b is killed");

    start("b");
    send(random.ints(LATER_VISITS, 0, USERS));
    verify("b returns");
  }

  private void start(String... names) {
    for (String name : names) {
      instances.put(
          name,
          ChildJvm.builder(VisitCounter.class)
              .jvmArguments("-Xmx96m", "-XX:+ExitOnOutOfMemoryError")
              .jvmArguments("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
              .arguments(broker.bootstrapServers(), directory.resolve(name).toString())
              .timeLimit(TIME_LIMIT)
              .start());
    }
    for (String name : names) {
      await(name + " to get partitions", () -> status(name).startsWith("processes"));
    }
  }

  private String status(String name) {
    ChildJvm instance = requireNonNull(instances.get(name));
    int earlier = instance.acknowledged().size();
    instance.send("status");
    return instance.awaitAcknowledged(earlier + 1).get(earlier);
  }

  private void send(IntStream users) {
    users.forEach(number -> {
      String user = "user" + number;
      eventMillis += 20;
      var _ =
          visits.send(new ProducerRecord<>(VisitCounter.VISITS, null, eventMillis, user, "/home"));
      model.merge(user, 1L, Long::sum);
      // The windowed count has a row for each user and minute.
      model.merge(user + " at " + eventMillis / 60_000 * 60_000, 1L, Long::sum);
    });
    visits.flush();
  }

  private void verify(String step) {
    await("the results after: " + step, () -> committed.equals(model));
    out.accept(String.format(Locale.ROOT, "%s: all %,d rows equal the model", step, model.size()));
    instances.keySet().forEach(name -> out.accept("  " + name + " " + status(name)));
  }

  /** Reads committed results until a condition holds. No result may ever exceed the model. */
  private void await(String goal, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      instances.values().forEach(ChildJvm::requireAlive);
      if (System.nanoTime() - start > TIME_LIMIT.toNanos()) {
        throw new IllegalStateException("timed out while waiting for " + goal);
      }
      for (ConsumerRecord<String, Long> row : counts.poll(Duration.ofMillis(200))) {
        if (row.value() > model.getOrDefault(row.key(), 0L)) {
          throw new IllegalStateException("a visit of " + row.key() + " was counted twice");
        }
        committed.put(row.key(), row.value());
      }
    }
  }

  @Override
  public void close() {
    instances.values().forEach(ChildJvm::close);
    visits.close();
    counts.close();
    broker.close();
  }
}
