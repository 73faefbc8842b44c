package io.ashlar.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.kafka.KafkaBus;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.task.TaskOptions;
import io.ashlar.messaging.task.TaskQueue;
import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the classes of this build with the clients of Spring Boot 3.5: Kafka 3.9, Lettuce 6, Jackson
 * 2.
 */
@Tag("long")
class OlderLibrariesTest {
  @RegisterExtension final Fixture test = new Fixture();

  @Test
  void orderPassesKafkaAndBecomesATask() throws Exception {
    List<String> classPath = new ArrayList<>();
    classPath.add(
        MarkdownSnippets.moduleDirectory().resolve("target/older-libraries")
            + File.separator
            + "*");
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry ->
            !entry
                .replace('\\', '/')
                .matches(".*(org/apache/kafka|io/lettuce|tools/jackson|micrometer).*"))
        .forEach(classPath::add);

    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                String.join(File.pathSeparator, classPath),
                Service.class.getName(),
                test.database().getJdbcUrl(),
                KafkaServer.shared().bootstrapServers(),
                test.own(RedisServer.startOrSkip()).uri())
            .redirectErrorStream(true)
            .start();
    test.own(child::destroyForcibly);

    assertThat(new String(child.getInputStream().readAllBytes(), UTF_8))
        .contains("Order[cents=5] with", "kafka-clients-3.9", "and Lettuce 6.");
    assertThat(child.waitFor()).isZero();
  }

  record Order(int cents) {}

  static final class Service {
    public static void main(String[] arguments) throws Exception {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl(arguments[0]);
      ObjectMapper mapper = new ObjectMapper();
      Serializer json = Serializer.of(mapper::writeValueAsBytes, mapper::readValue);
      CompletableFuture<Order> done = new CompletableFuture<>();
      try (RedisClient redis = RedisClient.create(arguments[2]);
          Bus bus = KafkaBus.builder(arguments[1]).build();
          Outbox outbox = Outbox.builder(pool, bus, "shop").serializer(json).build();
          TaskQueue<Order> queue =
              TaskQueue.builder(redis, "older", Order.class)
                  .serializer(json)
                  .outbox(outbox)
                  .build(task -> done.complete(task.payload()));
          Inbox inbox =
              Inbox.builder(pool, bus, "older", "older")
                  .serializer(json)
                  .build(
                      Order.class,
                      (connection, message) ->
                          queue.submit(connection, message.payload(), TaskOptions.ofDefaults()))) {
        bus.createTopic("older", 1);
        bus.maxMessageBytes("older");
        new Database(pool)
            .transaction("send", connection -> outbox.send(connection, "older", "a", new Order(5)));
        System.out.println(
            done.get(2, TimeUnit.MINUTES)
                + " with "
                + KafkaProducer.class.getProtectionDomain().getCodeSource().getLocation()
                + " and Lettuce "
                + RedisClient.class.getPackage().getImplementationVersion()
                + ", lag "
                + inbox.lag());
      }
    }
  }
}
