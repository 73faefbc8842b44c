package io.ashlar.examples.shop.orders;

import io.ashlar.rpc.ClientInterceptor;
import io.ashlar.rpc.OutgoingCall;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import tools.jackson.databind.JsonNode;

/**
 * Sends an access token with each remote call. It obtains the token with the client credentials
 * grant of OAuth 2.0, and renews it after half of its lifetime.
 */
final class ServiceTokens implements ClientInterceptor {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private record Token(String value, long issuedNanos, long lifetimeNanos) {
    double elapsedFraction() {
      return (double) (System.nanoTime() - issuedNanos) / lifetimeNanos;
    }
  }

  private final RestClient issuer;
  private final AtomicReference<@Nullable Token> latest = new AtomicReference<>();

  ServiceTokens(URI endpoint, String secret) {
    SimpleClientHttpRequestFactory requests = new SimpleClientHttpRequestFactory();
    requests.setConnectTimeout(TIMEOUT);
    requests.setReadTimeout(TIMEOUT);
    issuer =
        RestClient.builder()
            .baseUrl(endpoint)
            .requestFactory(requests)
            .defaultHeaders(headers -> headers.setBasicAuth("orders", secret))
            .build();
  }

  @Override
  public void beforeCall(OutgoingCall call) {
    if (call.attempt() > 1) {
      return; // A retry has the token already, and its thread must not block.
    }
    Token token = current();
    call.setMetadata(call.metadata().with("authorization", "Bearer " + token.value));
    call.onEnd(failure -> {
      if (failure instanceof RpcException e && e.code() == StatusCode.UNAUTHENTICATED) {
        latest.compareAndSet(token, null); // The issuer may have a new key.
      }
    });
  }

  private Token current() {
    Token known = latest.get();
    if (known != null && known.elapsedFraction() < 0.5) {
      return known;
    }
    try {
      Token renewed = request();
      latest.set(renewed);
      return renewed;
    } catch (RestClientException e) {
      if (known != null && known.elapsedFraction() < 1) {
        return known;
      }
      throw new RpcException(StatusCode.UNAVAILABLE, "no access token: " + e.getMessage());
    }
  }

  private Token request() {
    long start = System.nanoTime();
    JsonNode response =
        issuer
            .post()
            .contentType(MediaType.APPLICATION_FORM_URLENCODED)
            .body("grant_type=client_credentials&scope=stock+payments")
            .retrieve()
            .requiredBody(JsonNode.class);
    return new Token(
        response.required("access_token").asString(),
        start,
        TimeUnit.SECONDS.toNanos(response.required("expires_in").asLong()));
  }
}
