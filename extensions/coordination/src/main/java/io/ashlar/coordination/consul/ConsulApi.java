package io.ashlar.coordination.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.UnknownUpdateOutcomeException;
import io.ashlar.coordination.engine.Feed;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.Waits;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to one Consul agent, and translates failures to this module's exceptions.
 * Thread-safe.
 */
final class ConsulApi {
  private static final int MAX_ERROR_LENGTH = 300;

  /**
   * Limits concurrent requests other than blocking queries. By default, an agent allows 200
   * connections per host and resets any further ones, including those of lease renewals.
   */
  private static final int MAX_SHORT_REQUESTS = 32;

  private final Semaphore shortRequests = new Semaphore(MAX_SHORT_REQUESTS, true);
  private final String base;
  private final HttpClient http;
  private final Supplier<String> token;
  private final long timeoutNanos;

  /** A response with any status, because the meaning of 404, 409 and 500 depends on the request. */
  final class Response {
    private final String path;
    private final HttpResponse<byte[]> response;

    private Response(String path, HttpResponse<byte[]> response) {
      this.path = path;
      this.response = response;
    }

    int status() {
      return response.statusCode();
    }

    String text() {
      return new String(response.body(), UTF_8);
    }

    /** Returns the index for a blocking query, which is at least 1. */
    long index() {
      String header = response.headers().firstValue("X-Consul-Index").orElseThrow(this::failure);
      return Math.max(1, Long.parseLong(header));
    }

    /** Returns whether Consul says that it has left out results that the token may not read. */
    boolean isFilteredByAcl() {
      return response.headers().allValues("X-Consul-Results-Filtered-By-ACLs").contains("true");
    }

    Response ok() {
      if (status() != 200) {
        throw failure();
      }
      return this;
    }

    Json json() {
      return Json.parse(ok().response.body());
    }

    RuntimeException failure() {
      String body = text().strip();
      String message =
          "%s has responded to %s with %d: %s"
              .formatted(
                  ConsulApi.this,
                  path,
                  status(),
                  body.substring(0, Math.min(body.length(), MAX_ERROR_LENGTH)));
      if (status() == 401 || status() == 403) {
        return new IllegalStateException(message + "; check the ACL token");
      } else if (status() == 400 || status() == 413) {
        return new IllegalArgumentException(message);
      }
      // A leader that fails with a 500 may have committed the write.
      return isWrite(response.request()) && status() >= 500 && !body.contains("No cluster leader")
          ? new UnknownUpdateOutcomeException(message, null)
          : new BackendUnavailableException(message, null);
    }
  }

  ConsulApi(URI agent, HttpClient http, Supplier<String> token, Duration timeout) {
    this.base = agent.toString().replaceFirst("(/v1)?/*$", "");
    this.http = http;
    this.token = token;
    this.timeoutNanos = timeout.toNanos();
  }

  Response get(String path) {
    return sendShort(path, HttpRequest.newBuilder().GET(), Waits.timeout(timeoutNanos, this));
  }

  /** Makes a blocking query, which returns when the index has changed or the wait is over. */
  Response await(String path, long index, long waitNanos) {
    long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(waitNanos));
    // Consul adds a jitter of up to a sixteenth.
    long nanos = Waits.timeout(timeoutNanos + waitNanos + waitNanos / 16, this);
    return send(
        path + "?index=" + index + "&wait=" + millis + "ms", HttpRequest.newBuilder().GET(), nanos);
  }

  Response put(String path, Object body) {
    return sendShort(path, withBody(body), Waits.timeout(timeoutNanos, this));
  }

  /** Makes a request that frees something, regardless of the caller's interrupt and deadline. */
  Response cleanUp(String path, Object body) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      return sendShort(path, withBody(body), timeoutNanos);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private Response sendShort(String path, HttpRequest.Builder builder, long nanos) {
    long begin = System.nanoTime();
    try {
      if (!Blocking.managed(() -> shortRequests.tryAcquire(nanos, TimeUnit.NANOSECONDS))) {
        throw new BackendUnavailableException(
            this + " has not responded to " + MAX_SHORT_REQUESTS + " earlier requests", null);
      }
    } catch (InterruptedException e) {
      throw Waits.interrupted("call Consul", e);
    }
    try {
      return send(path, builder, Math.max(1, nanos - (System.nanoTime() - begin)));
    } finally {
      shortRequests.release();
    }
  }

  private String currentToken() {
    try {
      return Objects.requireNonNull(token.get(), "it has returned null").strip();
    } catch (Throwable e) {
      throw new BackendUnavailableException("the supplier of the ACL token has failed: " + e, e);
    }
  }

  /**
   * Describes a failure. The JDK client's exceptions often have no message, so the reason is taken
   * from their cause.
   */
  private static String reason(Throwable failure) {
    Throwable cause = failure.getCause();
    if (cause != null && failure.getMessage() == null) {
      return cause instanceof ClosedChannelException ? "connection refused" : reason(cause);
    }
    return String.valueOf(failure.getMessage()).contains("received no bytes")
        ? "the connection was closed; the agent has stopped, or http_max_conns_per_client is exceeded"
        : failure.toString();
  }

  private static HttpRequest.Builder withBody(Object body) {
    return HttpRequest.newBuilder().PUT(HttpRequest.BodyPublishers.ofByteArray(Json.format(body)));
  }

  private static boolean isWrite(HttpRequest request) {
    return request.method().equals("PUT");
  }

  private Response send(String path, HttpRequest.Builder builder, long nanos) {
    String secret = currentToken();
    if (!secret.isEmpty()) {
      builder.header("X-Consul-Token", secret);
    }
    HttpRequest request =
        builder.uri(URI.create(base + "/v1/" + path)).timeout(Duration.ofNanos(nanos)).build();
    try {
      return new Response(path, exchange(request, nanos));
    } catch (InterruptedException e) {
      throw Waits.interrupted("call Consul", e);
    } catch (IOException e) {
      String message = this + " has not responded to " + path + ": " + reason(e);
      boolean wasSent =
          !(e instanceof ConnectException || e instanceof HttpConnectTimeoutException);
      throw isWrite(request) && wasSent
          ? new UnknownUpdateOutcomeException(message, e)
          : new BackendUnavailableException(message, e);
    }
  }

  /**
   * The JDK's client waits for a future, which in the worker of a pool would run the pool's other
   * tasks. Its asynchronous method is no way out, because that needs a worker of the common pool.
   */
  private HttpResponse<byte[]> exchange(HttpRequest request, long nanos)
      throws IOException, InterruptedException {
    if (!ForkJoinTask.inForkJoinPool()) {
      return http.send(request, head -> bodyWithin(nanos));
    }
    FutureTask<HttpResponse<byte[]>> task = new FutureTask<>(() -> exchange(request, nanos));
    Thread.ofPlatform().daemon().name("ashlar-consul-call").start(task);
    try {
      return Blocking.get(task, Long.MAX_VALUE);
    } catch (ExecutionException | TimeoutException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
    } finally {
      task.cancel(true);
    }
  }

  /** Limits the time for the body, because the JDK's request timeout covers only the headers. */
  private static HttpResponse.BodySubscriber<byte[]> bodyWithin(long nanos) {
    HttpResponse.BodySubscriber<byte[]> body = HttpResponse.BodySubscribers.ofByteArray();
    body.getBody().toCompletableFuture().orTimeout(nanos, TimeUnit.NANOSECONDS);
    return body;
  }

  /**
   * Returns the responses of a blocking query, handling its index as Consul's documentation
   * recommends.
   */
  Feed<Response> follow(String path) {
    return new Feed<>() {
      private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

      private long index;

      @Override
      public @Nullable Response next() {
        Response response = index == 0 ? get(path) : await(path, index, MAX_WAIT.toNanos());
        long previous = index;
        index = response.index();
        if (index == previous) {
          Waits.sleep(PAUSE_NANOS); // avoids a busy loop if a proxy responds without blocking
        }
        // An index that goes backward means that Consul was restored, so this response is skipped.
        return index < previous ? null : response;
      }
    };
  }

  @Override
  public String toString() {
    return "Consul at " + base;
  }
}
