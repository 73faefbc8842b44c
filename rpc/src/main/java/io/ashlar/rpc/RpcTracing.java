package io.ashlar.rpc;

import io.ashlar.rpc.call.Traced;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Traces calls through Micrometer's Observation API, and so with OpenTelemetry or Brave. It is an
 * interceptor for both builders; add it first, so that it also sees the failures of the others.
 *
 * <pre>{@code
 * RpcTracing tracing = new RpcTracing(observationRegistry);
 * RpcServer.builder().interceptor(tracing);
 * RpcClient.builder().interceptor(tracing);
 * }</pre>
 *
 * <p>A client has a span for each attempt, whose parent is the caller's current observation.
 * Without one, retries are children of the first attempt. A server has a span for each call, which
 * lasts until the handler's future or stream has ended. The registry's propagator puts the context
 * into the metadata, usually as W3C {@code traceparent}; over HTTP, it is the header.
 *
 * <p>The observations are named {@code ashlar.rpc.client} and {@code ashlar.rpc.server}. Their keys
 * are {@code rpc.system}, {@code rpc.service}, {@code rpc.method}, {@code rpc.status} and, on the
 * client, {@code rpc.attempt}. Needs {@code io.micrometer:micrometer-observation}, which is an
 * optional dependency. Thread-safe.
 */
public final class RpcTracing implements ClientInterceptor, ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(RpcTracing.class);
  private static final String STATUS = "rpc.status";

  /** The flags of {@code traceparent}, without and with the bit for random ids. */
  private static final Set<String> UNSAMPLED = Set.of("00", "02");

  private final ObservationRegistry registry;

  /**
   * Creates an interceptor.
   *
   * @param registry has the handlers that create and propagate spans
   */
  public RpcTracing(ObservationRegistry registry) {
    this.registry = Objects.requireNonNull(registry, "registry");
  }

  @Override
  public void beforeCall(OutgoingCall call) {
    SenderContext<OutgoingCall> context =
        new SenderContext<>((_, key, value) -> inject(call, key, value), Kind.CLIENT);
    context.setCarrier(call);
    Observation current = registry.getCurrentObservation();
    Observation parent = call.attributes().get(this) instanceof Observation known ? known : current;
    Observation attempt =
        create("ashlar.rpc.client", call.method(), context)
            .parentObservation(parent)
            .highCardinalityKeyValue("rpc.attempt", String.valueOf(call.attempt()))
            .start();
    call.attributes().putIfAbsent(this, current != null ? current : attempt);
    call.onEnd(failure -> stop(attempt, failure));
    offerSpan(call, call.metadata(), attempt);
  }

  @SuppressWarnings("try") // the scope is only closed
  private static void offerSpan(Object call, Metadata metadata, Observation observation) {
    if (call instanceof Traced traced && !observation.isNoop()) {
      String parent = metadata.get("traceparent");
      traced.setSpan(
          task -> {
            try (Observation.Scope ignored = observation.openScope()) {
              task.run();
            }
          },
          parent == null || !UNSAMPLED.contains(parent.substring(parent.lastIndexOf('-') + 1)));
    }
  }

  /** Baggage that cannot be metadata must not fail the call. */
  private static void inject(OutgoingCall call, String key, String value) {
    try {
      call.setMetadata(call.metadata().with(key.toLowerCase(Locale.ROOT), value));
    } catch (IllegalArgumentException e) {
      LOG.warn("{} is not propagated: {}", key, e.getMessage());
    }
  }

  @Override
  @SuppressWarnings("try") // the scope is only closed
  public @Nullable Object aroundCall(IncomingCall call, Callable<@Nullable Object> next)
      throws Exception {
    ReceiverContext<IncomingCall> context =
        new ReceiverContext<>(
            (_, key) -> call.metadata().get(key.toLowerCase(Locale.ROOT)), Kind.SERVER);
    context.setCarrier(call);
    Observation served = create("ashlar.rpc.server", call.method(), context).start();
    call.onEnd(failure -> stop(served, failure));
    offerSpan(call, call.metadata(), served);
    try (Observation.Scope ignored = served.openScope()) {
      return next.call();
    }
  }

  private Observation create(String name, String method, Observation.Context context) {
    int slash = method.indexOf('/');
    return Observation.createNotStarted(name, () -> context, registry)
        .contextualName(method)
        .lowCardinalityKeyValue("rpc.system", "ashlar")
        .lowCardinalityKeyValue("rpc.service", method.substring(0, slash))
        .lowCardinalityKeyValue("rpc.method", method.substring(slash + 1));
  }

  private static void stop(Observation observation, @Nullable Throwable failure) {
    if (failure == null) {
      observation.lowCardinalityKeyValue(STATUS, "ok").stop();
      return;
    }
    // A declared exception has the general one as its cause.
    Throwable general = failure instanceof RpcException ? failure : failure.getCause();
    StatusCode code = general instanceof RpcException known ? known.code() : StatusCode.UNKNOWN;
    observation
        .lowCardinalityKeyValue(STATUS, code.name().toLowerCase(Locale.ROOT))
        .error(failure)
        .stop();
  }
}
