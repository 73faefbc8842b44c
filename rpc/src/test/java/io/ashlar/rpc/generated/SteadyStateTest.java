package io.ashlar.rpc.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.network.TcpTransport;
import io.ashlar.rpc.Idempotent;
import io.ashlar.rpc.Resources;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcMetrics;
import io.ashlar.rpc.RpcProbe;
import io.ashlar.rpc.RpcServer;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.steady.SteadyState;
import io.ashlar.testkit.steady.VirtualThreads;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Servers, weights and clients keep changing, a third of the callers give up, and one server is
 * frozen. No call may leave its probes of that server on the heap, and no new weight a connection.
 */
@Tag("long")
@Tag("generated")
class SteadyStateTest {
  private static final int BATCHES_PER_ROUND = Tier.select(20, 20, 1_000);

  @RegisterExtension final Resources resources = new Resources();

  interface Prices {
    @Idempotent
    CompletableFuture<Integer> centsOf(int item);

    CompletableFuture<Integer> hang();

    int count();
  }

  private static final class Shop implements Prices {
    @Override
    public CompletableFuture<Integer> centsOf(int item) {
      return CompletableFuture.completedFuture(item);
    }

    @Override
    public CompletableFuture<Integer> hang() {
      return new CompletableFuture<>();
    }

    @Override
    public int count() {
      return 1;
    }
  }

  @Seeds(1)
  void nothingGrows(SeededRandom random) throws Exception {
    // As with a suspended process, the kernel accepts connections and nothing reads them.
    ServerSocket frozen =
        resources.closing(new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress()));
    RpcServer lasting = resources.closing(newServer());
    RpcProbe probe = resources.closing(RpcProbe.of(resources.closing(TcpTransport.ofDefaults())));
    EndpointFeed feed = new EndpointFeed(List.of());
    RpcClient client =
        resources.closing(
            Resources.patient()
                .source(feed)
                .balancing(options -> options.policy(Policies.prequal(probe)))
                .build());
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new RpcMetrics(client).bindTo(registry);
    new RpcMetrics(lasting).bindTo(registry);

    SteadyState.ofProcess(1 << 20)
        .gauge("meters", () -> countMetersWithoutCodes(registry), 0)
        .verify(round -> {
          try (RpcServer passing = newServer();
              RpcClient visitor = Resources.clientOf(lasting).build()) {
            feed.publish(
                List.of(
                    Endpoint.of("frozen", "localhost", frozen.getLocalPort()).withWeight(100),
                    Endpoint.of("lasting", "localhost", lasting.port()).withWeight(50 + round),
                    Endpoint.of("passing-" + round, "localhost", passing.port()).withWeight(50)));
            for (int i = 0; i < BATCHES_PER_ROUND; i++) {
              callBatch((i % 10 == 0 ? visitor : client).service(Prices.class), random);
            }
          }
        });

    VirtualThreads.assertSchedulable();
  }

  /**
   * The counter of a status code appears with its first call, which can come in any round. There
   * are only a few codes, so meters that differ in nothing else count as one.
   */
  private static long countMetersWithoutCodes(SimpleMeterRegistry registry) {
    return registry.getMeters().stream()
        .map(meter -> MeterFilter.ignoreTags("code").map(meter.getId()))
        .distinct()
        .count();
  }

  private static RpcServer newServer() {
    return RpcServer.builder().service(Prices.class, new Shop()).build();
  }

  private static void callBatch(Prices prices, SeededRandom random) throws InterruptedException {
    Thread blocking = Thread.ofVirtual().unstarted(() -> catchThrowable(prices::count));
    blocking.start();
    List<CompletableFuture<Integer>> hanging = Stream.generate(prices::hang).limit(25).toList();
    blocking.interrupt();
    List<Integer> items = random.ints(50).boxed().toList();

    assertThat(items.stream().map(prices::centsOf).toList())
        .map(CompletableFuture::join)
        .isEqualTo(items);

    for (CompletableFuture<Integer> call : hanging) {
      if (random.nextBoolean()) {
        call.cancel(true);
      } else {
        call.completeExceptionally(new TimeoutException());
      }
    }
    blocking.join();
  }
}
