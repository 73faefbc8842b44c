package io.ashlar.examples.shop.orders;

import io.ashlar.sharding.transaction.SagaCall;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs the steps of a saga in the trace of the request that has placed the order. A retry may run
 * minutes later in another process, so the trace is stored in the saga's payload.
 */
@Component
class Steps {
  /** Makes the saga run its compensations. */
  static final class OrderCancelledException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private record Payload(OrderEvent.Placed order, String traceparent) {}

  private final JsonMapper json;
  private final ObservationRegistry observations;
  private final OrderMeters meters;

  Steps(JsonMapper json, ObservationRegistry observations, OrderMeters meters) {
    this.json = json;
    this.observations = observations;
    this.meters = meters;
  }

  String payloadOf(OrderEvent.Placed order) {
    SpanContext span = Span.current().getSpanContext();
    String traceparent =
        span.isValid()
            ? String.join(
                "-", "00", span.getTraceId(), span.getSpanId(), span.getTraceFlags().asHex())
            : "";
    return json.writeValueAsString(new Payload(order, traceparent));
  }

  void run(String step, SagaCall call, Consumer<OrderEvent.Placed> action) {
    poll(
        step,
        call,
        order -> {
          action.accept(order);
          return true;
        });
  }

  /** Runs a step that returns whether it is complete. */
  @SuppressWarnings("try") // The scope is only closed.
  boolean poll(String step, SagaCall call, Predicate<OrderEvent.Placed> action) {
    Payload payload = json.readValue(call.payload(), Payload.class);
    Observation span = resume(step, payload.traceparent());
    Observation.Scope scope = span.isNoop() ? Observation.Scope.NOOP : span.openScope();
    try {
      return action.test(payload.order());
    } catch (RuntimeException e) {
      if (!(e instanceof OrderCancelledException)) {
        span.error(e);
        meters.onRetry(call.id(), step, e);
      }
      throw e;
    } finally {
      scope.close();
      span.stop();
    }
  }

  /**
   * Starts a span in the stored trace. Does nothing if there is no trace, or if a span is already
   * current, as it is on the request's own thread.
   */
  private Observation resume(String step, String traceparent) {
    if (traceparent.isEmpty() || Span.current().getSpanContext().isValid()) {
      return Observation.NOOP;
    }
    ReceiverContext<String> context =
        new ReceiverContext<>(
            (carrier, key) -> key.equals("traceparent") ? carrier : null, Kind.CONSUMER);
    context.setCarrier(traceparent);
    return Observation.createNotStarted("shop.saga.resume", () -> context, observations)
        .contextualName("resume " + step)
        .start();
  }
}
