package io.ashlar.rpc.client;

import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.OutgoingCall;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An attempt on its way through the interceptors of a client. */
final class InterceptedCall implements OutgoingCall {
  private static final Logger LOG = LoggerFactory.getLogger(InterceptedCall.class);

  private final RemoteMethod method;
  private final int attempt;
  private final List<Consumer<? super @Nullable Throwable>> listeners = new ArrayList<>(0);
  private Metadata metadata;
  private volatile Metadata responseMetadata = Metadata.empty();

  InterceptedCall(RemoteMethod method, int attempt, Metadata metadata) {
    this.method = method;
    this.attempt = attempt;
    this.metadata = metadata;
  }

  @Override
  public String method() {
    return method.name();
  }

  @Override
  public Method javaMethod() {
    return method.javaMethod();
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
    listeners.add(Objects.requireNonNull(listener, "listener"));
  }

  /** Notifies the listeners. Their own failures must not become that of the call. */
  void end(@Nullable Throwable failure, Metadata received) {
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
