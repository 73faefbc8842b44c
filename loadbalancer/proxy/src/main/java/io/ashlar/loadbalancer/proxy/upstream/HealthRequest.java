package io.ashlar.loadbalancer.proxy.upstream;

import io.ashlar.loadbalancer.proxy.config.HealthConfig;
import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.message.BodyLength;
import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.message.ResponseHead;
import io.ashlar.loadbalancer.proxy.transport.LoopResources;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The request of an active health check. It uses a new connection, with the protocol and TLS of its
 * cluster.
 */
final class HealthRequest implements Requester {
  private final HealthConfig.Check check;
  private final RequestHead request;
  private final ServerPool pool;
  private final CompletableFuture<Boolean> result = new CompletableFuture<>();
  private @Nullable ServerStream stream;

  private HealthRequest(ServerPool pool, HealthConfig.Check check) {
    this.pool = pool;
    this.check = check;
    this.request =
        new RequestHead(
            "GET",
            String.valueOf(check.path()),
            Objects.requireNonNullElse(check.host(), ""),
            true,
            Headers.NONE,
            BodyLength.NONE,
            false,
            null);
  }

  /** Starts a check. The stage fails with the reason if the server is unhealthy. Thread-safe. */
  static CompletionStage<Boolean> send(
      LoopResources loop, ServerPool pool, HealthConfig.Check check) {
    HealthRequest probe = new HealthRequest(pool, check);
    loop.eventLoop()
        .execute(() -> {
          Future<?> timer =
              loop.eventLoop()
                  .schedule(
                      () ->
                          probe.complete(
                              "no response within " + check.timeout().toMillis() + " ms"),
                      check.timeout().toNanos(),
                      TimeUnit.NANOSECONDS);
          CompletableFuture<Boolean> _ =
              probe.result.whenComplete((healthy, failure) -> timer.cancel(false));
          probe.pool.connect(probe);
        });
    return probe.result;
  }

  private void complete(@Nullable String failure) {
    pool.close();
    if (stream != null) {
      stream.abort();
      stream = null;
    }
    if (failure == null) {
      result.complete(true);
    } else {
      result.completeExceptionally(new IOException(failure));
    }
  }

  @Override
  public RequestHead request() {
    return request;
  }

  @Override
  public String target() {
    return request.target();
  }

  @Override
  public String authority() {
    return request.authority();
  }

  @Override
  public void writeRequestFields(HeadBytes out, String authority) {
    out.field("User-Agent", "ashlar-health").field("Accept", "*/*");
  }

  @Override
  public boolean isDone() {
    return result.isDone();
  }

  @Override
  public void onConnected(ServerStream connected, boolean isReused) {
    stream = connected;
    connected.end(Headers.NONE);
  }

  @Override
  public void onServerWritable() {}

  @Override
  public boolean acceptsResponse() {
    return true;
  }

  @Override
  public void onInterim(ResponseHead head) {}

  @Override
  public void onHead(ResponseHead head, BodyLength body) {
    complete(check.statuses().contains(head.status()) ? null : "status " + head.status());
  }

  @Override
  public void onBody(ByteBuf input, int length) {
    input.skipBytes(length);
  }

  @Override
  public void onEnd(Headers trailers) {}

  @Override
  public void flushResponse() {}

  @Override
  public void onFailure(Cause cause, String detail) {
    complete(cause.label() + ": " + detail);
  }
}
