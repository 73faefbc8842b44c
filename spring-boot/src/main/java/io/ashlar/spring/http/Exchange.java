package io.ashlar.spring.http;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.resilience.Guard;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.support.HttpRequestWrapper;
import org.springframework.util.ClassUtils;

/** One request with its attempts, which all run in the caller's thread. */
final class Exchange {
  /**
   * Spring 7 runs the interceptors behind this one for each attempt, so each must begin with the
   * original headers. Spring 6 runs them once, so their headers must stay.
   */
  private static final boolean REPEATS_INTERCEPTORS =
      ClassUtils.isPresent(
          "org.springframework.core.retry.RetryTemplate", Exchange.class.getClassLoader());

  private final Map<String, List<String>> originalHeaders = new LinkedHashMap<>();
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
    request
        .getHeaders()
        .forEach((name, values) -> originalHeaders.put(name, new ArrayList<>(values)));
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
    if (REPEATS_INTERCEPTORS) {
      request.getHeaders().clear();
      originalHeaders.forEach(request.getHeaders()::addAll);
    }
    URI target = at(endpoint.address());
    HttpRequest redirected =
        new HttpRequestWrapper(request) {
          @Override
          public URI getURI() {
            return target;
          }
        };
    ClientHttpResponse response;
    try {
      response = execution.execute(redirected, body);
    } catch (ConnectException e) { // That of the JDK's client has no message.
      throw (IOException) new ConnectException("cannot connect to " + endpoint.id()).initCause(e);
    }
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
