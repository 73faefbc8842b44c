package io.ashlar.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.spring.cloud.Server.Condition;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;

/** The reactive Gateway on Netty. */
@Tag("long")
class ReactiveGatewayTest extends GatewayContract {
  @Override
  CloudApplication start(String... properties) {
    return CloudApplication.reactive(properties);
  }

  /** Fails without our filters, because Spring Cloud never completes a cancelled call. */
  @ParameterizedTest
  @EnumSource(names = {"GATEWAY", "WEB_CLIENT", "WEB_CLIENT_WITH_FILTER_BEAN"})
  void cancellationClosesTheLease(Client client) {
    application.servers.forEach(server -> server.become(Condition.HANGING));
    Disposable call = client.reactiveCall(application).subscribe();
    await().pollInterval(Duration.ofMillis(2)).until(() -> requests() == 1);
    application.awaitOpenLeases(1);

    call.dispose();

    application.awaitOpenLeases(0);
    assertThat(failedCalls()).isZero();
  }

  /** This gateway's response timeout begins before the upload. */
  @Test
  void timeoutDoesNotCountIfTheUploadTookMostOfTheTime() throws IOException {
    application.startServers(1);
    application.servers.get(0).become(Condition.HANGING);

    try (HalfSentUpload upload = startUpload()) {
      waitFor(CloudApplication.TIMEOUT.multipliedBy(3).dividedBy(4));
      assertThat(upload.finish()).doesNotContain("200");
    }

    assertThat(failedCalls()).isZero();
  }

  @Test
  void filterBeanKeepsItsClass() {
    assertThat(application.bean(ReactorLoadBalancerExchangeFilterFunction.class).toString())
        .startsWith(ReactorLoadBalancerExchangeFilterFunction.class.getName());
  }

  @Test
  void eachAttemptOfTheRetryFilterHasItsOwnLease() {
    Server unavailable = application.servers.get(0);
    unavailable.become(Condition.UNAVAILABLE);

    for (int i = 0; i < 50; i++) {
      assertThat(Client.get(application.uri("/retried/items"))).isEqualTo(200);
    }

    assertThat(unavailable.requests).hasValue(5);
    assertThat(failedCalls()).isEqualTo(5);
    application.awaitOpenLeases(0);
  }

  @Test
  void webSocketIsRoutedWithoutALease() {
    String echo =
        HttpClient.newConnection()
            .websocket()
            .uri("ws://" + application.uri("").getAuthority() + "/shop/echo")
            .handle((in, out) ->
                out.sendString(Mono.just("tea")).then().thenMany(in.receive().asString()))
            .blockFirst();

    assertThat(echo).isEqualTo("tea");
    application.awaitOpenLeases(0);
    assertThat(application.members()).allMatch(member -> member.totals().succeeded() == 0);
  }

  @Test
  void publishesTheMetersOfTheBalancer() {
    assertThat(Client.GATEWAY.failuresOf(10, application)).isZero();

    assertThat(
            application
                .bean(MeterRegistry.class)
                .get("ashlar.loadbalancer.calls")
                .tags("name", "shop", "outcome", "success")
                .tag("endpoint", application.servers.get(0).id())
                .functionCounter()
                .count())
        .isEqualTo(2);
  }
}
