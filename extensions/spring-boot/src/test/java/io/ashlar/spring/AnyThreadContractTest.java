package io.ashlar.spring;

import io.ashlar.conventions.AnyThreadContract;
import io.ashlar.conventions.BlockingCall;
import io.ashlar.conventions.Subject;
import io.ashlar.spring.http.HttpServices;
import java.io.InputStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.springframework.context.ApplicationContext;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.web.client.RestClient;

/**
 * The rules of {@code docs/threads.md}, for the starter's own waits. The HTTP client is a mock,
 * because the application chooses it, and with it the way that a request waits for its headers.
 */
@Tag("long")
class AnyThreadContractTest extends AnyThreadContract {
  private static final String SETTINGS =
      """
      ashlar.guards.limited.time-limit: 1m
      ashlar.guards.retried.retry: {initial-backoff: 1m, max-backoff: 1m, budget: false}
      ashlar.guards.bounded.deadline: 1m
      ashlar.http.services:
        limited: {guard: limited, addresses: "127.0.0.1:1"}
        bounded: {guard: bounded, addresses: "127.0.0.1:1"}
      """;

  /** A guarded method runs in the caller's thread, so the wait to check is the retry's backoff. */
  static class Stock {
    @Guarded(value = "retried", idempotent = true)
    public void check(boolean isDown) {
      if (isDown) {
        throw new IllegalStateException("the backend is down");
      }
    }
  }

  @Override
  protected Stream<BlockingCall> calls() {
    return Stream.of(
        BlockingCall.of(
            "GUARDED_METHOD",
            (subject, _) -> {
              Stock stock = start(subject).getBean(Stock.class);
              subject.call = _ -> stock.check(subject.hangs());
            }),
        get("REST_CLIENT_WITH_A_TIME_LIMIT", "lb://limited/"),
        get("REST_CLIENT_WITH_A_DEADLINE", "lb://bounded/"));
  }

  private static BlockingCall get(String name, String uri) {
    return BlockingCall.of(
        name,
        (subject, _) -> {
          HttpServices services = start(subject).getBean(HttpServices.class);
          RestClient client =
              RestClient.builder()
                  .requestFactory(
                      services.around((target, method) -> {
                        MockClientHttpRequest request = new MockClientHttpRequest(method, target);
                        request.setResponse(responseOf(subject));
                        return request;
                      }))
                  .build();
          subject.call = _ -> client.get().uri(uri).retrieve().toBodilessEntity();
        });
  }

  /** Returns a response whose body does not arrive while the subject hangs. */
  private static ClientHttpResponse responseOf(Subject subject) {
    return new MockClientHttpResponse(new byte[0], HttpStatus.OK) {
      @Override
      public InputStream getBody() {
        return subject.respond(InputStream.nullInputStream());
      }
    };
  }

  private static ApplicationContext start(Subject subject) {
    return subject.own(Applications.builder(SETTINGS, Stock.class).run());
  }
}
