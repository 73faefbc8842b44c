package io.ashlar.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.Member;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.loadbalancer.core.NoopServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.WeightedServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.ServiceInstanceListSuppliers;
import org.springframework.cloud.loadbalancer.support.SimpleObjectProvider;
import reactor.core.publisher.Flux;

/** Spring repeats each server as often as its weight says, in a new list for each choice. */
class WeightsTest {
  private static final int SERVERS = 100;

  private final AtomicInteger reads = new AtomicInteger();
  private List<ServiceInstance> instances = List.of();
  private final ServiceInstanceListSupplier registry =
      new NoopServiceInstanceListSupplier() {
        @Override
        public Flux<List<ServiceInstance>> get() {
          return Flux.just(instances);
        }

        @Override
        @SuppressWarnings("rawtypes") // as in the interface
        public Flux<List<ServiceInstance>> get(Request request) {
          return get();
        }
      };

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void choiceReadsAsMuchForLargeWeightsAsForSmallOnes(boolean isCounted) {
    try (ServiceBalancer balancer = over(new WeightedServiceInstanceListSupplier(registry))) {
      register(1, port -> 1 + port % 2);
      int small = mostReadsOfAChoice(balancer, isCounted);
      register(1, port -> 99 + port % 2);

      assertThat(mostReadsOfAChoice(balancer, isCounted)).isEqualTo(small).isEqualTo(2 * SERVERS);
    }
  }

  @Test
  void nextChoiceNoticesExchangedWeights() {
    try (ServiceBalancer balancer = over(new WeightedServiceInstanceListSupplier(registry))) {
      register(1, port -> port == 1 ? 99 : 100);
      choose(balancer, true);

      register(1, port -> port == 2 ? 99 : 100);
      choose(balancer, true);

      assertThat(lightestPort(balancer)).isEqualTo(2);
    }
  }

  @Test
  void weightsThatAFunctionExchangesAreNoticedAfterAtMostTwiceAsManyChoicesAsTheMeanWeight() {
    AtomicInteger light = new AtomicInteger(1);
    ServiceInstanceListSupplier weighted =
        new WeightedServiceInstanceListSupplier(
            registry, instance -> instance.getPort() == light.get() ? 9 : 10);
    try (ServiceBalancer balancer = over(weighted)) {
      register(1, _ -> 1);
      choose(balancer, true);
      choose(balancer, true);

      light.set(2);
      IntStream.range(0, 20).forEach(_ -> choose(balancer, true));

      assertThat(lightestPort(balancer)).isEqualTo(2);
    }
  }

  @Test
  void cachedListWithExchangedWeightsIsNoticedByTheSecondChoice() {
    AtomicInteger light = new AtomicInteger(1);
    register(1, _ -> 1);
    ServiceInstanceListSupplier weighted =
        new WeightedServiceInstanceListSupplier(
            ServiceInstanceListSuppliers.from("shop", instances.toArray(ServiceInstance[]::new)),
            instance -> instance.getPort() == light.get() ? 99 : 100);
    try (ServiceBalancer balancer = over(registry)) {
      instances = weighted.get().blockFirst();
      choose(balancer, true);

      light.set(2);
      instances = weighted.get().blockFirst();
      choose(balancer, true);
      choose(balancer, true);

      assertThat(lightestPort(balancer)).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void serverThatHasLeftIsNeverChosen(boolean isCounted) {
    try (ServiceBalancer balancer = over(new WeightedServiceInstanceListSupplier(registry))) {
      for (int first = 1; first <= 200; first++) {
        register(first, port -> 99 + port % 2);

        assertThat(choose(balancer, isCounted)).isIn(instances);
        assertThat(balancer.balancer().snapshot().members())
            .extracting(member -> member.endpoint().port())
            .doesNotContain(first - 1);
      }
    }
  }

  private int mostReadsOfAChoice(ServiceBalancer balancer, boolean isCounted) {
    choose(balancer, isCounted);
    int most = 0;
    for (int choice = 0; choice < 300; choice++) {
      reads.set(0);
      choose(balancer, isCounted);
      most = Math.max(most, reads.get());
    }
    return most;
  }

  private void register(int firstPort, IntUnaryOperator weightOfPort) {
    instances =
        IntStream.range(firstPort, firstPort + SERVERS)
            .mapToObj(port -> instance(port, weightOfPort.applyAsInt(port)))
            .toList();
  }

  private ServiceInstance instance(int port, int weight) {
    return new DefaultServiceInstance(
        "at-" + port, "shop", "127.0.0.1", port, false, Map.of("weight", "" + weight)) {
      @Override
      public int getPort() {
        reads.incrementAndGet();
        return super.getPort();
      }
    };
  }

  private static ServiceBalancer over(ServiceInstanceListSupplier lists) {
    return new ServiceBalancer(LoadBalancer.builder(), new SimpleObjectProvider<>(lists));
  }

  private static ServiceInstance choose(ServiceBalancer balancer, boolean isCounted) {
    Request<?> request =
        isCounted ? new DefaultRequest<>(new RequestDataContext()) : new DefaultRequest<>();
    return balancer.choose(request).block().getServer();
  }

  private static int lightestPort(ServiceBalancer balancer) {
    return balancer.balancer().snapshot().members().stream()
        .map(Member::endpoint)
        .min(Comparator.comparingInt(Endpoint::weight))
        .orElseThrow()
        .port();
  }
}
