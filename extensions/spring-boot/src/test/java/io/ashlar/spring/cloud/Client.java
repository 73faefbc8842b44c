package io.ashlar.spring.cloud;

import static io.ashlar.spring.cloud.CloudApplication.TIMEOUT;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.stream.IntStream;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** The ways in which an application calls the service {@code shop} through Spring Cloud. */
@SuppressWarnings({"deprecation", "removal"}) // RestTemplate
enum Client {
  GATEWAY,
  WEB_CLIENT,
  /** A builder without {@code @LoadBalanced}, to which the application adds the filter bean. */
  WEB_CLIENT_WITH_FILTER_BEAN,
  REST_CLIENT,
  REST_TEMPLATE,
  FEIGN;

  static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static final String URL = "http://shop/items";

  @FeignClient("shop")
  interface Shop {
    @GetMapping("/items")
    feign.Response items();
  }

  @Configuration(proxyBeanMethods = false)
  @EnableFeignClients
  static class Beans {
    @Bean
    @LoadBalanced
    WebClient.Builder webClientBuilder() {
      return withTimeout();
    }

    @Bean
    @LoadBalanced
    RestClient.Builder balancedRestClientBuilder() {
      return RestClient.builder().requestFactory(requestFactory());
    }

    @Bean
    @LoadBalanced
    RestTemplate restTemplate() {
      return new RestTemplate(requestFactory());
    }

    @Bean
    Built built(
        @LoadBalanced WebClient.Builder webClient,
        LoadBalancedExchangeFilterFunction filter,
        @LoadBalanced RestClient.Builder restClient) {
      return new Built(webClient.build(), withTimeout().filter(filter).build(), restClient.build());
    }

    private static WebClient.Builder withTimeout() {
      return WebClient.builder()
          .clientConnector(
              new ReactorClientHttpConnector(
                  reactor.netty.http.client.HttpClient.create().responseTimeout(TIMEOUT)));
    }

    static ClientHttpRequestFactory requestFactory() {
      JdkClientHttpRequestFactory factory = new JdkClientHttpRequestFactory(HTTP);
      factory.setReadTimeout(TIMEOUT);
      return factory;
    }
  }

  record Built(WebClient annotated, WebClient withFilterBean, RestClient restClient) {}

  /** Returns the status of a response from a gateway, or 0 if there is none. */
  static int get(URI uri) {
    return send(HttpRequest.newBuilder(uri).build());
  }

  static int send(HttpRequest request) {
    try {
      return HTTP.send(request, BodyHandlers.discarding()).statusCode();
    } catch (IOException e) {
      return 0;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Makes calls one after the other, and returns how many of them failed. */
  int failuresOf(int calls, CloudApplication application) {
    return (int) IntStream.range(0, calls).filter(i -> !succeeds(application)).count();
  }

  boolean succeeds(CloudApplication application) {
    try {
      return status(application) == 200;
    } catch (RuntimeException e) {
      return false;
    }
  }

  private int status(CloudApplication application) {
    return switch (this) {
      case GATEWAY -> get(application.uri("/shop/items"));
      case WEB_CLIENT, WEB_CLIENT_WITH_FILTER_BEAN -> reactiveCall(application).block();
      case REST_CLIENT ->
          application
              .bean(Built.class)
              .restClient()
              .get()
              .uri(URL)
              .exchange((request, response) -> response.getStatusCode().value());
      case REST_TEMPLATE ->
          application
              .bean(RestTemplate.class)
              .getForEntity(URL, Void.class)
              .getStatusCode()
              .value();
      case FEIGN -> {
        try (feign.Response response = application.bean(Shop.class).items()) {
          yield response.status();
        }
      }
    };
  }

  /** Returns a call of Gateway or of a {@code WebClient}, which its subscriber can cancel. */
  Mono<Integer> reactiveCall(CloudApplication application) {
    if (this == GATEWAY) {
      return reactor.netty.http.client.HttpClient.newConnection()
          .get()
          .uri(application.uri("/shop/items"))
          .response()
          .map(response -> response.status().code());
    }
    Built built = application.bean(Built.class);
    return (this == WEB_CLIENT ? built.annotated() : built.withFilterBean())
        .get()
        .uri(URL)
        .exchangeToMono(response -> Mono.just(response.statusCode().value()));
  }
}
