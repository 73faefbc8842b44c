package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.TcpTransport;
import io.ashlar.network.Transport;
import io.ashlar.rpc.RpcServerBuilder;
import io.ashlar.spring.rpc.RpcCustomizer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** What the starter cannot honor stops the application, instead of having no effect. */
class IgnoredSettingsTest {
  private static void assertStops(ApplicationContextRunner application, String... advice) {
    application.run(
        context -> assertThat(Applications.messages(context.getStartupFailure())).contains(advice));
  }

  static class LazyService {
    @Bean
    @Lazy
    RpcTest.Prices prices() {
      return new RpcTest.Free();
    }
  }

  static class Listener implements Runnable {
    @InboxListener(topic = "orders", group = "shop")
    void on(String order) {}

    @Override
    public void run() {}
  }

  static class LazyListener {
    @Bean
    @Lazy
    Runnable listener() {
      return new Listener();
    }
  }

  @Test
  void annotationBehindALazyBeanStopsTheStart() {
    assertStops(
        Applications.runner(LazyService.class).withPropertyValues("ashlar.rpc.server.port=0"),
        "@RpcService",
        "Declare Free as the return type");
    assertStops(Applications.runner(LazyListener.class), "@InboxListener", "lazy bean listener");
  }

  static class IndirectService {
    @Bean
    @Lazy
    RpcTest.Prices prices() {
      return BeanUtils.instantiateClass(RpcTest.Free.class);
    }
  }

  @Test
  void annotationThatOnlyTheLazyBeanItselfRevealsFailsItsCreation() {
    Applications.runner(IndirectService.class)
        .withPropertyValues("ashlar.rpc.server.port=0")
        .run(context ->
            assertThatThrownBy(() -> context.getBean("prices"))
                .hasMessageContaining("would have no effect"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ashlar.rpc.clients.a.policy=maglev ashlar.rpc.clients.a.addresses=localhost:1",
        "ashlar.http.services.a.policy=ketama ashlar.http.services.a.addresses=localhost:1",
        "ashlar.spring-cloud.policy=ring ashlar.spring-cloud.enabled=true",
        "ashlar.spring-cloud.services.a.policy=rendezvous"
      })
  void hashingPolicyStopsTheStart(String properties) {
    assertStops(Applications.runner().withPropertyValues(properties.split(" ")), "hashes a key");
  }

  @EnableCaching
  static class Caching {}

  @Test
  void serviceConnectionOfRedisStopsTheStartOfSharedCaches() {
    Object container =
        new ProxyFactory(new Class<?>[] {DataRedisConnectionDetails.class}).getProxy();

    assertStops(
        Applications.runner(Caching.class)
            .withInitializer(
                context -> context.getBeanFactory().registerSingleton("redis", container))
            .withPropertyValues("ashlar.cache.defaults.shared=true", "spring.data.redis.port=1"),
        "@ServiceConnection",
        "ashlar.cache.redis.uris");
  }

  /** Records the address that the server asks for, and listens on a free loopback port instead. */
  private static InetSocketAddress requestedAddress(String... properties) {
    AtomicReference<InetSocketAddress> requested = new AtomicReference<>();
    try (TcpTransport tcp = TcpTransport.builder().build()) {
      InvocationHandler recorder =
          (proxy, method, arguments) -> {
            if (method.getName().equals("listen")) {
              requested.set((InetSocketAddress) arguments[0]);
              arguments[0] = new InetSocketAddress("127.0.0.1", 0);
            }
            return method.invoke(tcp, arguments);
          };
      Object transport =
          Proxy.newProxyInstance(
              Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, recorder);
      RpcCustomizer customizer =
          new RpcCustomizer() {
            @Override
            public void customize(RpcServerBuilder server) {
              server.transport((Transport) transport);
            }
          };
      Applications.runner(RpcTest.Free.class)
          .withBean(RpcCustomizer.class, () -> customizer)
          .withPropertyValues(properties)
          .run(context -> assertThat(context).hasNotFailed());
    }
    return requested.get();
  }

  @Test
  void rpcPortIsOpenOnAllInterfacesOnlyIfItIsNamedAndNoAddressIs() {
    String port = "ashlar.rpc.server.port=7";

    assertThat(requestedAddress())
        .isEqualTo(new InetSocketAddress(InetAddress.getLoopbackAddress(), 9090));
    assertThat(requestedAddress(port)).isEqualTo(new InetSocketAddress(7));
    assertThat(requestedAddress(port, "server.address=127.0.0.2"))
        .isEqualTo(new InetSocketAddress("127.0.0.2", 7));
    assertThat(
            requestedAddress(
                port, "server.address=127.0.0.2", "ashlar.rpc.server.address=127.0.0.3"))
        .isEqualTo(new InetSocketAddress("127.0.0.3", 7));
  }
}
