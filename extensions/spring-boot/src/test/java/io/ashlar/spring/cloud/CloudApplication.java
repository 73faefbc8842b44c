package io.ashlar.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.Member;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.gateway.server.mvc.filter.LoadBalancerFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.HandlerFunctions;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;
import reactor.core.publisher.Flux;

/**
 * An application with a gateway and each kind of {@link Client}. Its registry lists the same
 * servers for every service, and the gateway routes {@code /shop} to the service {@code shop}.
 */
final class CloudApplication implements AutoCloseable {
  /** How long the gateway and the clients wait for a response. */
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** The servers in the registry. */
  final List<Server> servers = new CopyOnWriteArrayList<>();

  private final ConfigurableApplicationContext context;

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Base {}

  static class ServletBeans {
    /** Otherwise the gateway would use the balanced builder, and choose a server twice. */
    @Bean
    @Primary
    RestClient.Builder gatewayRestClientBuilder() {
      return RestClient.builder().requestFactory(Client.Beans.requestFactory());
    }

    /**
     * Retries around the balancing filter, as Gateway MVC's own filter does if Spring Retry is
     * present.
     */
    @Bean
    RouterFunction<ServerResponse> retried() {
      return GatewayRouterFunctions.route("retried")
          .GET("/retried/**", HandlerFunctions.http())
          .filter((request, next) -> {
            ServerResponse response = next.handle(request);
            for (int retry = 0; retry < 10 && response.statusCode().is5xxServerError(); retry++) {
              response = next.handle(request);
            }
            return response;
          })
          .filter(LoadBalancerFilterFunctions.lb("shop"))
          .build();
    }

    /** Retries after I/O errors, as often as Gateway's own filter does by default. */
    @Bean
    RouterFunction<ServerResponse> retriedThrice() {
      return GatewayRouterFunctions.route("retried-thrice")
          .GET("/retried-thrice/**", HandlerFunctions.http())
          .filter((request, next) -> {
            for (int retry = 0; ; retry++) {
              try {
                return next.handle(request);
              } catch (ResourceAccessException e) {
                if (retry == 3) {
                  throw e;
                }
              }
            }
          })
          .filter(LoadBalancerFilterFunctions.lb("shop"))
          .build();
    }
  }

  private CloudApplication(SpringApplicationBuilder builder, String... properties) {
    context =
        builder
            .sources(Client.Beans.class)
            .initializers((GenericApplicationContext beans) ->
                beans.registerBean(ReactiveDiscoveryClient.class, Registry::new))
            .properties(
                "spring.cloud.loadbalancer.cache.enabled=false",
                "spring.cloud.openfeign.client.config.default.read-timeout=" + TIMEOUT.toMillis())
            .properties(properties)
            .run();
  }

  /** Starts an application with the reactive Gateway. */
  static CloudApplication reactive(String... properties) {
    String gateway = "spring.cloud.gateway.server.webflux.";
    return new CloudApplication(
        reactiveGateway("openfeign")
            .properties(
                gateway + "httpclient.response-timeout=" + TIMEOUT,
                gateway + "routes[0].id=shop",
                gateway + "routes[0].uri=lb://shop",
                gateway + "routes[0].predicates[0]=Path=/shop/**",
                gateway + "routes[1].id=retried",
                gateway + "routes[1].uri=lb://shop",
                gateway + "routes[1].predicates[0]=Path=/retried/**",
                gateway + "routes[1].filters[0]=Retry=10",
                gateway + "routes[2].id=retried-thrice",
                gateway + "routes[2].uri=lb://shop",
                gateway + "routes[2].predicates[0]=Path=/retried-thrice/**",
                gateway + "routes[2].filters[0]=Retry=3"),
        properties);
  }

  /** Starts an application with Gateway MVC. */
  static CloudApplication servlet(String... properties) {
    String gateway = "spring.cloud.gateway.server.webmvc.";
    return new CloudApplication(
        builder("gateway.server.mvc|openfeign")
            .sources(ServletBeans.class)
            .web(WebApplicationType.SERVLET)
            .properties(
                // The JDK's client is the default without Netty.
                "spring.http.clients.imperative.factory=jdk",
                "spring.http.clients.read-timeout=" + TIMEOUT,
                gateway + "routes[0].id=shop",
                gateway + "routes[0].uri=lb://shop",
                gateway + "routes[0].predicates[0]=Path=/shop/**"),
        properties);
  }

  /**
   * Returns a builder for a Gateway on Netty. Spring Boot would prefer the Tomcat of other tests.
   */
  static SpringApplicationBuilder reactiveGateway(String furtherModules) {
    return builder("gateway.config|" + furtherModules)
        .sources(NettyReactiveWebServerFactory.class)
        .web(WebApplicationType.REACTIVE);
  }

  /** Returns a builder for an application with Spring Cloud's balancer and further modules. */
  static SpringApplicationBuilder builder(String modules) {
    return new SpringApplicationBuilder(Base.class)
        .properties(
            SpringCloudModules.PROPERTY + "=" + SpringCloudModules.BALANCER + "|" + modules,
            "server.address=127.0.0.1",
            "server.port=0",
            "server.shutdown=immediate",
            // The gateways log each failed call, and these tests cause many.
            "logging.group.calls=org.apache.catalina,org.springframework.boot.webmvc,"
                + "org.springframework.boot.webflux,org.springframework.web,reactor",
            "logging.level.calls=off")
        .bannerMode(Banner.Mode.OFF)
        .registerShutdownHook(false);
  }

  private final class Registry implements ReactiveDiscoveryClient {
    @Override
    public String description() {
      return "the servers of the test";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String service) {
      return Flux.fromIterable(servers)
          .map(server -> Server.instance(service, server.port, server.metadata));
    }

    @Override
    public Flux<String> getServices() {
      return Flux.just("shop");
    }
  }

  /** Replaces all servers with new ones, of which the balancer knows nothing. */
  void startServers(int count) {
    stopServers();
    Stream.generate(Server::new).limit(count).forEach(servers::add);
  }

  private void stopServers() {
    servers.forEach(Server::close);
    servers.clear();
  }

  <T> T bean(Class<T> type) {
    return context.getBean(type);
  }

  URI uri(String path) {
    return URI.create(
        "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + path);
  }

  LoadBalancer balancer() {
    return bean(LoadBalancerClientFactory.class)
        .getInstance("shop", ServiceBalancer.class)
        .balancer();
  }

  List<Member> members() {
    return balancer().snapshot().members();
  }

  Member member(Server server) {
    return members().stream()
        .filter(member -> member.endpoint().id().equals(server.id()))
        .findAny()
        .orElseThrow();
  }

  void awaitOpenLeases(int count) {
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(
            () -> assertThat(members().stream().mapToInt(Member::inFlight).sum()).isEqualTo(count));
  }

  @Override
  public void close() {
    context.close();
    stopServers();
  }
}
