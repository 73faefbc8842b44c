package io.ashlar.messaging.metrics;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.task.TaskOptions;
import io.ashlar.messaging.task.TaskQueue;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.MDC;

@Tag("server")
class MessagingTracingTest {
  @RegisterExtension final Fixture test = new Fixture();

  private final List<String> ended = new CopyOnWriteArrayList<>();
  private final ObservationRegistry registry = ObservationRegistry.create();
  private final Tracing tracing = new MessagingTracing(registry);

  /** A tracer whose context is the path of the names from the root. */
  private final class Paths implements ObservationHandler<Observation.Context> {
    @Override
    public boolean supportsContext(Observation.Context context) {
      return true;
    }

    @Override
    public void onStart(Observation.Context context) {
      String parent =
          context.getParentObservation() == null
              ? ""
              : context.getParentObservation().getContextView().get(String.class);
      if (context instanceof ReceiverContext<?> receiver) {
        parent = extract(receiver);
      }
      context.put(String.class, parent + "/" + context.getContextualName());
      if (context instanceof SenderContext<?> sender) {
        inject(sender);
      }
    }

    private <C> String extract(ReceiverContext<C> context) {
      assertThat(context.getGetter().get(context.getCarrier(), "baggage")).isEqualTo("tenant=a");
      assertThat(context.getGetter().get(context.getCarrier(), "X-B3-TraceId")).isEqualTo("a:b");
      return context.getGetter().get(context.getCarrier(), "traceparent");
    }

    private <C> void inject(SenderContext<C> context) {
      context.getSetter().set(context.getCarrier(), "baggage", "tenant=a");
      context.getSetter().set(context.getCarrier(), "X-B3-TraceId", "a:b");
      context.getSetter().set(context.getCarrier(), "traceparent", context.get(String.class));
    }

    @Override
    public void onStop(Observation.Context context) {
      ended.add(context.get(String.class) + (context.getError() == null ? "" : " failed"));
      if (context.getContextualName().equals("send mails")) {
        throw new IllegalStateException("a broken handler, which must not fail the submission");
      }
    }
  }

  private RedisClient redis() {
    return test.own(RedisClient.create(test.own(RedisServer.startOrSkip()).uri()));
  }

  @Test
  void oneTraceRunsThroughOutboxInboxAndTask() throws SQLException {
    registry.observationConfig().observationHandler(new Paths());
    Outbox outbox =
        test.own(
            Outbox.builder(test.database(), test.bus(), "shop")
                .lease(Duration.ofHours(1))
                .tracing(tracing)
                .build());
    TaskQueue<String> mails =
        test.own(
            TaskQueue.builder(redis(), "mails", String.class)
                .outbox(outbox)
                .tracing(tracing)
                .maxAttempts(2)
                .build(task -> {
                  if (task.attempt() == 1) {
                    throw new IllegalStateException("the mail server is down");
                  }
                }));
    test.own(
        test.inbox()
            .tracing(tracing)
            .build(
                String.class,
                (connection, message) ->
                    mails.submit(connection, "mail", TaskOptions.ofDefaults())));

    test.send(outbox, "a1");
    mails.submit("direct");
    try (Connection autoCommit = test.database().getConnection()) {
      assertThatIllegalStateException()
          .isThrownBy(() -> outbox.send(autoCommit, "wrong", "a", "a"));
    }

    String task = "/send orders/process orders/send ashlar.tasks.mails/process mails";
    eventually(() ->
        assertThat(ended)
            .contains(task + " failed", task, "/send mails/process mails", "/send wrong failed"));
    assertThat(registry.getCurrentObservation()).isNull();
  }

  @Test
  void taskWithoutTracingKeepsTheTraceOfTheMdc() {
    String trace = "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-00";
    TaskQueue<String> mails =
        test.own(
            TaskQueue.builder(redis(), "mails", String.class)
                .build(task -> ended.add(MDC.get("traceparent"))));

    MDC.put("traceparent", trace);
    try {
      mails.submit("mail");
    } finally {
      MDC.clear();
    }

    eventually(() -> assertThat(ended).containsExactly(trace));
  }
}
