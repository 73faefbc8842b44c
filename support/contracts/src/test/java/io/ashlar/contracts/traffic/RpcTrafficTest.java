package io.ashlar.contracts.traffic;

import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.rpc.Idempotent;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.StatusCode;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Idempotent remote calls to two servers. The client has default options except for its timeout.
 */
@Tag("soak")
class RpcTrafficTest {
  public interface Stock {
    @Idempotent
    int left();

    @Idempotent
    CompletableFuture<Integer> leftLater();
  }

  /**
   * A call to a server that hangs uses up its deadline, so only the balancer can avoid failures.
   */
  @ParameterizedTest
  @EnumSource
  void callsEndInTimeAndRecover(Fault fault) throws Exception {
    double maxFailed =
        switch (fault) {
          case SLOW, ERRORS, DIES -> 0.01;
          case HANGS -> 0.1;
          case ALL_HANG -> 1;
        };
    Traffic.check(new RemoteStock(), fault, maxFailed);
  }

  private static final class Handler implements Stock {
    /** The calls that have not been answered or cancelled. */
    final Set<CompletableFuture<Integer>> open = ConcurrentHashMap.newKeySet();

    volatile Fault fault;

    @Override
    public int left() {
      return leftLater().join();
    }

    @Override
    public CompletableFuture<Integer> leftLater() {
      Fault now = fault;
      if (now == Fault.ERRORS) {
        throw new RpcException(StatusCode.UNAVAILABLE, "the database is down");
      } else if (now == null || now == Fault.DIES) {
        return CompletableFuture.completedFuture(1);
      }
      CompletableFuture<Integer> result =
          now == Fault.SLOW ? Traffic.slowly() : new CompletableFuture<>();
      open.add(result);
      result.whenComplete((value, failure) -> open.remove(result));
      RpcServer.currentCall().onCancel(() -> result.cancel(true));
      return result;
    }
  }

  private static final class RemoteStock implements Traffic.Subject {
    private static final Pattern IN_FLIGHT = Pattern.compile("(\\d+) calls in flight");

    private final Handler first = new Handler();
    private final Handler second = new Handler();
    private final Bulkhead shedder = Bulkhead.builder(1_000).build();
    private final RpcServer firstServer = serve(first);
    private final RpcServer secondServer = serve(second);
    private final Cable firstCable = new Cable(firstServer.port());
    private final Cable secondCable = new Cable(secondServer.port());
    private final RpcClient client =
        RpcClient.builder()
            .source(EndpointSource.fixed(firstCable.endpoint(), secondCable.endpoint()))
            .timeout(Traffic.TIMEOUT)
            .build();
    private final Stock stock = client.service(Stock.class);

    RemoteStock() throws IOException {}

    private RpcServer serve(Handler handler) {
      return RpcServer.builder().service(Stock.class, handler).shedder(shedder).build();
    }

    @Override
    public void call() {
      stock.left();
    }

    @Override
    public CompletableFuture<?> callAsync() {
      return stock.leftLater();
    }

    @Override
    public void begin(Fault fault) throws IOException {
      first.fault = fault;
      second.fault = fault == Fault.ALL_HANG ? fault : null;
      if (fault == Fault.DIES) {
        firstCable.cut();
      }
    }

    @Override
    public void heal() throws IOException {
      first.fault = null;
      second.fault = null;
      firstCable.repair();
    }

    @Override
    public Duration deadline() {
      return Traffic.TIMEOUT;
    }

    @Override
    public Map<String, Integer> held() {
      int inFlight =
          IN_FLIGHT
              .matcher(client.describe())
              .results()
              .mapToInt(found -> Integer.parseInt(found.group(1)))
              .sum();
      return Map.of(
          "calls",
          inFlight,
          "handlers",
          first.open.size() + second.open.size(),
          "permits",
          shedder.inFlight());
    }

    @Override
    public void close() throws IOException {
      client.close();
      firstCable.close();
      secondCable.close();
      firstServer.close();
      secondServer.close();
    }

    @Override
    public String toString() {
      return "rpc";
    }
  }
}
