package io.ashlar.messaging.metrics;

import io.ashlar.messaging.Tracing;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Traces messages and tasks through Micrometer's Observation API, and so with OpenTelemetry.
 *
 * <pre>{@code
 * Tracing tracing = new MessagingTracing(observationRegistry);
 * Outbox.builder(dataSource, bus).tracing(tracing);
 * Inbox.builder(dataSource, bus, "orders", "billing").tracing(tracing);
 * }</pre>
 *
 * <p>Each send creates the observation {@code ashlar.messaging.send} as a child of the sender's
 * current observation. Each handler attempt creates {@code ashlar.messaging.process} as a child of
 * that send. The pause between the two is the time in the outbox and the broker. Messages and tasks
 * keep the headers of any propagator.
 *
 * <p>Thread-safe. Needs {@code io.micrometer:micrometer-observation}.
 */
public final class MessagingTracing implements Tracing {
  private static final Logger LOG = LoggerFactory.getLogger(MessagingTracing.class);

  private final ObservationRegistry registry;

  /**
   * Creates the tracing.
   *
   * @param registry has the handlers that create and propagate spans
   */
  public MessagingTracing(ObservationRegistry registry) {
    this.registry = Objects.requireNonNull(registry, "registry");
  }

  @Override
  public Span send(String system, String destination, Map<String, String> headers) {
    SenderContext<Map<String, String>> context =
        new SenderContext<>((_, key, value) -> headers.putIfAbsent(key, value), Kind.PRODUCER);
    context.setCarrier(headers);
    return start(create("send", system, destination, context));
  }

  @Override
  public Span process(String system, String destination, String id, Map<String, String> headers) {
    ReceiverContext<Map<String, String>> context =
        new ReceiverContext<>((_, key) -> headers.get(key), Kind.CONSUMER);
    context.setCarrier(headers);
    context.setRemoteServiceName(system);
    return start(
        create("process", system, destination, context)
            .highCardinalityKeyValue("messaging.message.id", id));
  }

  private Observation create(
      String operation, String system, String destination, Observation.Context context) {
    return Observation.createNotStarted("ashlar.messaging." + operation, () -> context, registry)
        .contextualName(operation + " " + destination)
        .lowCardinalityKeyValue("messaging.system", system)
        .lowCardinalityKeyValue("messaging.destination.name", destination);
  }

  /**
   * Starts a span. Failures of an observation handler are only logged, because they must neither
   * fail a message nor cause a successful one to be handled again.
   */
  private static Span start(Observation observation) {
    try {
      Observation.Scope scope = observation.start().openScope();
      return failure -> stop(observation, scope, failure);
    } catch (Throwable e) {
      LOG.warn("Cannot start a span", e);
      return failure -> {};
    }
  }

  private static void stop(
      Observation observation, Observation.Scope scope, @Nullable Throwable failure) {
    try {
      scope.close();
      if (failure != null) {
        observation.error(failure);
      }
      observation.stop();
    } catch (Throwable e) {
      LOG.warn("Cannot end a span", e);
    }
  }
}
