package io.ashlar.spring.http;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.resilience.Deadline;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.AbstractClientHttpRequest;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpResponse;

/** One request with its attempts, which all run in the caller's thread. */
final class Exchange extends AbstractClientHttpRequest {
  private final URI uri;
  private final HttpMethod method;
  private final ClientHttpRequestFactory factory;
  private final Route route;
  private final ExecutorService bodyReaders;
  private final ByteArrayOutputStream body = new ByteArrayOutputStream();

  /** The response of the latest attempt, until it is closed or handed to the caller. */
  private @Nullable ClientHttpResponse latest;

  Exchange(
      URI uri,
      HttpMethod method,
      ClientHttpRequestFactory factory,
      Route route,
      ExecutorService bodyReaders) {
    this.uri = uri;
    this.method = method;
    this.factory = factory;
    this.route = route;
    this.bodyReaders = bodyReaders;
  }

  @Override
  public URI getURI() {
    return uri;
  }

  @Override
  public HttpMethod getMethod() {
    return method;
  }

  @Override
  protected OutputStream getBodyInternal(HttpHeaders headers) {
    return body;
  }

  @Override
  protected ClientHttpResponse executeInternal(HttpHeaders headers) throws IOException {
    try {
      return route
          .guardFor(method)
          .call(() -> route.balancer().call(this::attempt, Exchange::isErrorReply));
    } catch (ServerError failed) {
      return Objects.requireNonNull(latest);
    } catch (Throwable failure) {
      closeLatest();
      throw failure;
    }
  }

  private ClientHttpResponse attempt(Endpoint endpoint) throws IOException, InterruptedException {
    closeLatest();
    ClientHttpRequest request = factory.createRequest(uriAt(endpoint.address()), method);
    getHeaders().forEach(request.getHeaders()::addAll);
    request.getAttributes().putAll(getAttributes());
    if (body.size() > 0) {
      request.getHeaders().setContentLength(body.size());
      body.writeTo(request.getBody());
    }
    ClientHttpResponse response;
    try {
      response = request.execute();
    } catch (ConnectException e) { // The JDK client's exception has no message.
      throw (IOException) new ConnectException("cannot connect to " + endpoint.id()).initCause(e);
    }
    Deadline deadline = Deadline.current();
    if (deadline != null) {
      response = CompleteResponse.read(response, deadline, bodyReaders);
    }
    latest = response;
    if (response.getStatusCode().is5xxServerError()) {
      throw new ServerError(
          response.getStatusCode().value(),
          response.getHeaders().getFirst(HttpHeaders.RETRY_AFTER));
    }
    return response;
  }

  private static boolean isErrorReply(ClientHttpResponse response) {
    try {
      return response.getStatusCode().isError();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the request's URI for one endpoint. It uses the raw path and query, so that nothing is
   * encoded twice.
   */
  private URI uriAt(InetSocketAddress address) {
    HttpProperties.Service service = route.service();
    // All endpoints behind a DNS name share that host name, so we address them by IP.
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
