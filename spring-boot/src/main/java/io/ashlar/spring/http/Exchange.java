package io.ashlar.spring.http;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.resilience.Guard;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.support.HttpRequestWrapper;

/** One request with its attempts, which all run in the caller's thread. */
final class Exchange {
  private final HttpRequest request;
  private final byte[] body;
  private final ClientHttpRequestExecution execution;
  private final HttpProperties.Service service;

  /** The response of the latest attempt, until it is closed or handed to the caller. */
  private @Nullable ClientHttpResponse latest;

  Exchange(
      HttpRequest request,
      byte[] body,
      ClientHttpRequestExecution execution,
      HttpProperties.Service service) {
    this.request = request;
    this.body = body;
    this.execution = execution;
    this.service = service;
  }

  ClientHttpResponse run(Guard guard, LoadBalancer balancer) throws IOException {
    try {
      return guard.call(() -> balancer.call(this::attempt));
    } catch (ServerError failed) {
      return Objects.requireNonNull(latest);
    } catch (Throwable failure) {
      closeLatest();
      throw failure;
    }
  }

  private ClientHttpResponse attempt(Endpoint endpoint) throws IOException {
    closeLatest();
    URI target = at(endpoint.address());
    HttpRequest redirected =
        new HttpRequestWrapper(request) {
          @Override
          public URI getURI() {
            return target;
          }
        };
    ClientHttpResponse response = execution.execute(redirected, body);
    latest = response;
    if (response.getStatusCode().is5xxServerError()) {
      throw new ServerError(
          response.getStatusCode().value(),
          response.getHeaders().getFirst(HttpHeaders.RETRY_AFTER));
    }
    return response;
  }

  /** Uses the raw parts, so that nothing is encoded twice. */
  private URI at(InetSocketAddress address) {
    URI uri = request.getURI();
    // The addresses of a DNS name all have that name.
    String host =
        service.dns() == null || address.isUnresolved()
            ? address.getHostString()
            : address.getAddress().getHostAddress();
    return URI.create(
        service.scheme()
            + "://"
            + (host.contains(":") ? "[" + host + "]" : host)
            + ":"
            + address.getPort()
            + uri.getRawPath()
            + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery()));
  }

  private void closeLatest() {
    if (latest != null) {
      latest.close();
      latest = null;
    }
  }
}
