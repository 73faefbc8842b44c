package io.ashlar.messaging.metrics;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.task.TaskQueue;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("server")
class MessagingMetricsTest {
  @RegisterExtension final Fixture test = new Fixture();

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  private double value(String name) {
    return registry.get("ashlar.messaging." + name).meter().measure().iterator().next().getValue();
  }

  @Test
  void showsTheLagInMessagesAndSeconds() {
    CompletableFuture<Void> finishes = new CompletableFuture<>();
    Inbox inbox =
        test.own(test.inbox().build(String.class, (connection, message) -> finishes.join()));
    test.own(() -> finishes.complete(null));
    Outbox outbox =
        test.own(
            Outbox.builder(test.database(), test.bus(), "shop")
                .lease(Duration.ofHours(1))
                .clock(() -> Instant.now().minusSeconds(60))
                .build());
    test.send(outbox, "a1", "a2");
    eventually(() -> assertThat(inbox.stats().lag()).isPositive());

    MessagingMetrics.of(inbox).bindTo(registry);

    eventually(() -> assertThat(value("inbox.lag")).isEqualTo(2));
    assertThat(value("inbox.age")).isGreaterThanOrEqualTo(60);
  }

  @Test
  void everyMeterHasAValueIsDocumentedAndEndsWithItsOwner() throws IOException {
    RedisClient redis = test.own(RedisClient.create(test.own(RedisServer.startOrSkip()).uri()));
    Outbox outbox = test.outbox(test.bus());
    Inbox inbox = test.own(test.inbox().build(String.class, Fixture::record));
    TaskQueue<String> queue =
        test.own(TaskQueue.builder(redis, "mails", String.class).buildWithoutWorkers());
    String source = "src/main/java/io/ashlar/messaging/metrics/MessagingMetrics.java";
    String javadoc = Files.readString(MarkdownSnippets.moduleDirectory().resolve(source));

    Stream.of(MessagingMetrics.of(outbox), MessagingMetrics.of(inbox), MessagingMetrics.of(queue))
        .forEach(metrics -> metrics.bindTo(registry));

    assertThat(registry.getMeters())
        .hasSize(25)
        .allSatisfy(meter -> {
          String name = meter.getId().getName();
          assertThat(name).startsWith("ashlar.messaging.");
          assertThat(javadoc).contains("{@code " + name.replace("ashlar.messaging.", "") + "}");
          eventually(() -> assertThat(meter.measure().iterator().next().getValue()).isZero());
        });

    MessagingMetrics.of(outbox).withTags(Tags.of("shard", "2")).bindTo(registry);
    outbox.close();
    inbox.close();
    queue.close();

    MessagingMetrics.of(outbox).bindTo(registry);
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void queryThatHangsDoesNotHangTheScrape() {
    CompletableFuture<Long> reply = new CompletableFuture<>();
    AtomicInteger queries = new AtomicInteger();
    CachedQuery<Long> sample =
        new CachedQuery<>(
            () -> queries.incrementAndGet() + reply.join(),
            Duration.ofMillis(1),
            Duration.ofHours(1));

    assertThat(sample.get(Long::doubleValue)).isNaN();
    assertThat(sample.get(Long::doubleValue)).isNaN();
    reply.complete(6L);

    eventually(() -> assertThat(sample.get(Long::doubleValue)).isEqualTo(7));
  }
}
