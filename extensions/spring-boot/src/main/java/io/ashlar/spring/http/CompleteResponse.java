package io.ashlar.spring.http;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Blocking;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/** A response whose body has arrived within the time limit. */
record CompleteResponse(
    HttpStatusCode status, String statusText, HttpHeaders headers, InputStream body)
    implements ClientHttpResponse {
  /**
   * Reads a whole response before the deadline, and closes it. Another thread does the reading,
   * because most clients ignore interrupts, and even closing can block.
   */
  static ClientHttpResponse read(
      ClientHttpResponse response, Deadline deadline, ExecutorService readers)
      throws IOException, InterruptedException {
    CompletableFuture<InputStream> stream = new CompletableFuture<>();
    Future<ClientHttpResponse> reading =
        readers.submit(() -> {
          try (response) {
            stream.complete(response.getBody());
            return new CompleteResponse(
                response.getStatusCode(),
                response.getStatusText(),
                response.getHeaders(),
                new ByteArrayInputStream(stream.resultNow().readAllBytes()));
          }
        });
    try {
      return Blocking.get(reading, deadline.leftNanos());
    } catch (ExecutionException e) {
      throw new IOException("cannot read the body of the response", e.getCause());
    } catch (TimeoutException e) {
      // As in the RPC client, this cause marks the failure as an expired deadline. The guard that
      // set the deadline then decides how to classify it.
      e.initCause(new CancellationException("the caller's deadline has passed"));
      throw new IOException("the body of the response did not arrive in time", e);
    } finally {
      if (!reading.isDone()) {
        Future<?> _ = stream.thenAcceptAsync(CompleteResponse::abort, readers);
      }
    }
  }

  private static void abort(InputStream stream) {
    try {
      stream.close();
    } catch (IOException e) { // The caller has its exception already.
    }
  }

  @Override
  public HttpStatusCode getStatusCode() {
    return status;
  }

  @Override
  public String getStatusText() {
    return statusText;
  }

  @Override
  public HttpHeaders getHeaders() {
    return headers;
  }

  @Override
  public InputStream getBody() {
    return body;
  }

  @Override
  public void close() {}
}
