package io.ashlar.rpc.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.rpc.ClientInterceptor;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.OutgoingCall;
import io.ashlar.rpc.call.Traced;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An attempt on its way through the interceptors of a client. */
final class InterceptedCall implements OutgoingCall, Traced {
  private static final Logger LOG = LoggerFactory.getLogger(InterceptedCall.class);

  private final ClientCall call;
  private final int attempt;

  /**
   * The previous attempt, which shares its attributes with this one. Null for the first attempt.
   */
  private final @Nullable InterceptedCall previous;

  private List<Consumer<? super @Nullable Throwable>> listeners = List.of();
  private Metadata metadata;
  private volatile Metadata responseMetadata = Metadata.empty();

  /**
   * Runs a task with this attempt's tracing span as the current span. Null if the attempt is not
   * traced or not sampled.
   */
  private @Nullable Executor spanExecutor;

  @GuardedBy("this")
  private @Nullable Map<Object, Object> attributes;

  InterceptedCall(
      ClientCall call, int attempt, Metadata metadata, @Nullable InterceptedCall previous) {
    this.call = call;
    this.attempt = attempt;
    this.metadata = metadata;
    this.previous = previous;
  }

  /** Runs the interceptors. If one throws, the listeners of the earlier ones learn of it. */
  void pass(ClientInterceptor[] interceptors) {
    try {
      for (ClientInterceptor interceptor : interceptors) {
        interceptor.beforeCall(this);
      }
    } catch (Throwable e) {
      end(e, Metadata.empty());
      throw e;
    }
  }

  @Override
  public void setSpan(Executor spanExecutor, boolean maybeSampled) {
    this.spanExecutor = maybeSampled ? spanExecutor : null;
  }

  @Nullable Executor spanExecutor() {
    return spanExecutor;
  }

  @Override
  public synchronized Map<Object, Object> attributes() {
    if (attributes == null) {
      attributes = previous == null ? new ConcurrentHashMap<>() : previous.attributes();
    }
    return attributes;
  }

  @Override
  public String method() {
    return call.method().name();
  }

  @Override
  public Method javaMethod() {
    return call.method().javaMethod();
  }

  @Override
  public Duration timeLeft() {
    return Duration.ofNanos(Math.max(call.nanosLeft(), 0));
  }

  @Override
  public int attempt() {
    return attempt;
  }

  @Override
  public Metadata metadata() {
    return metadata;
  }

  @Override
  public void setMetadata(Metadata newMetadata) {
    metadata = Objects.requireNonNull(newMetadata, "metadata");
  }

  @Override
  public Metadata responseMetadata() {
    return responseMetadata;
  }

  @Override
  public void onEnd(Consumer<? super @Nullable Throwable> listener) {
    if (listeners.isEmpty()) {
      listeners = new ArrayList<>(2);
    }
    listeners.add(Objects.requireNonNull(listener, "listener"));
  }

  /**
   * Notifies the listeners. An exception from a listener is only logged, so that it cannot fail the
   * call.
   */
  void end(@Nullable Throwable failure, Metadata received) {
    if (listeners.isEmpty()) {
      return;
    }
    responseMetadata = received;
    for (Consumer<? super @Nullable Throwable> listener : listeners) {
      try {
        listener.accept(failure);
      } catch (Throwable e) {
        LOG.error("an interceptor's listener failed at the end of {}", method(), e);
      }
    }
  }
}
