package io.ashlar.rpc.client;

import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.OutgoingCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A call on its way through the interceptors of a client. */
final class InterceptedCall implements OutgoingCall {
  private static final Logger LOG = LoggerFactory.getLogger(InterceptedCall.class);

  private final String method;
  private Metadata metadata = Metadata.empty();
  private List<Consumer<? super @Nullable Throwable>> listeners = List.of();

  InterceptedCall(String method) {
    this.method = method;
  }

  @Override
  public String method() {
    return method;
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
  public void onEnd(Consumer<? super @Nullable Throwable> listener) {
    if (listeners.isEmpty()) {
      listeners = new ArrayList<>();
    }
    listeners.add(listener);
  }

  void observe(CompletableFuture<?> future) {
    if (!listeners.isEmpty()) {
      CompletableFuture<?> unused = future.whenComplete((result, failure) -> end(failure));
    }
  }

  /** Notifies the listeners, once. Their own failures must not become that of the call. */
  void end(@Nullable Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    List<Consumer<? super @Nullable Throwable>> ending = listeners;
    listeners = List.of();
    for (Consumer<? super @Nullable Throwable> listener : ending) {
      try {
        listener.accept(cause);
      } catch (Throwable e) {
        LOG.error("an interceptor's listener failed at the end of {}", method, e);
      }
    }
  }
}
