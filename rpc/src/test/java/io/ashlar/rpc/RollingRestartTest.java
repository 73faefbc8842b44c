package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.NettyLeaks;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.Transport;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.FreePorts;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A deployment under load: no call fails, and none is executed twice. */
@ExtendWith(NettyLeaks.class)
class RollingRestartTest {
  private static final int SERVERS = 3;
  private static final int THREADS = 8;
  private static final int MAX_CALLS = 10_000_000;
  private static final int BURST = 20;
  private static final int FAILURES_TO_EJECT = 8;
  private static final int ROUNDS = Integer.getInteger("ashlar.rpc.restarts", Tier.select(1, 3, 3));

  interface Orders {
    int place(int id);
  }

  interface Prices {
    @Idempotent
    CompletableFuture<String> quote();
  }

  @RegisterExtension final Resources resources = new Resources();

  private final AtomicIntegerArray executions = new AtomicIntegerArray(MAX_CALLS);

  private RpcServer start(int port) {
    return RpcServer.builder()
        .port(port)
        .service(
            Orders.class,
            id -> {
              executions.incrementAndGet(id);
              return id;
            })
        .build();
  }

  @Test
  void serversRestartInTurnWithoutFailedOrRepeatedCalls() throws InterruptedException {
    List<RpcServer> servers = new ArrayList<>();
    List<Endpoint> endpoints = new ArrayList<>();
    for (int i = 0; i < SERVERS; i++) {
      servers.add(start(FreePorts.next()));
      endpoints.add(Endpoint.of("server-" + i, "localhost", servers.get(i).port()));
    }
    AtomicInteger next = new AtomicInteger();
    AtomicInteger responded = new AtomicInteger();
    AtomicBoolean running = new AtomicBoolean(true);
    Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    try (RpcClient client =
        RpcClient.builder()
            .source(EndpointSource.fixed(endpoints))
            .balancing(options -> options.policy(Policies.roundRobin()))
            .build()) {
      Orders orders = client.service(Orders.class);
      List<Thread> callers = new ArrayList<>();
      for (int t = 0; t < THREADS; t++) {
        Thread caller =
            new Thread(() -> {
              while (running.get() && failures.isEmpty()) {
                int id = next.getAndIncrement();
                try {
                  assertThat(orders.place(id)).isEqualTo(id);
                  responded.incrementAndGet();
                } catch (Throwable e) {
                  failures.add(e);
                }
              }
            });
        caller.start();
        callers.add(caller);
      }
      for (int round = 0; round < ROUNDS; round++) {
        for (int i = 0; i < SERVERS; i++) {
          servers.get(i).close();
          servers.set(i, start(endpoints.get(i).address().getPort()));
          int before = responded.get();
          RpcServer restarted = servers.get(i);
          Awaitility.await()
              .until(() ->
                  !failures.isEmpty()
                      || responded.get() > before + 1_000 && callsOf(restarted) > 100);
        }
      }
      running.set(false);
      for (Thread caller : callers) {
        caller.join();
      }
    }
    servers.forEach(RpcServer::close);

    int repeated = 0;
    for (int id = 0; id < next.get(); id++) {
      repeated += executions.get(id) == 1 ? 0 : 1;
    }
    System.out.printf(
        "%d restarts: %d calls, %d failed, %d not executed exactly once%n",
        ROUNDS * SERVERS, next.get(), failures.size(), repeated);
    assertThat(failures).isEmpty();
    assertThat(repeated).isZero();
    assertThat(responded.get()).isEqualTo(next.get());
  }

  /** The kill ejects the first server, which is the only one left when the second one stops. */
  @Test
  void idempotentCallsSurviveAKillAndThenAGracefulStopOfTheOtherServer() {
    int port = FreePorts.next();
    AtomicInteger held = new AtomicInteger();
    Prices holding =
        () -> {
          held.incrementAndGet();
          return new CompletableFuture<>();
        };
    Transport doomed = resources.closing(TcpTransport.builder().build());
    resources.closing(
        RpcServer.builder().transport(doomed).port(port).service(Prices.class, holding).build());
    RpcServer second = startQuoting("second", FreePorts.next());
    RpcClient client =
        resources.closing(
            RpcClient.builder()
                .source(
                    EndpointSource.fixed(
                        Endpoint.of("first", "localhost", port),
                        Endpoint.of("second", "localhost", second.port())))
                .build());
    Prices prices = client.service(Prices.class);
    List<CompletableFuture<String>> calls = new ArrayList<>();
    Awaitility.await()
        .until(() -> {
          // If bursts piled up, the kill would fail more calls than the retry budget covers.
          boolean allHaveArrived =
              calls.stream().filter(call -> !call.isDone()).count() == held.get();
          if (allHaveArrived) {
            Stream.generate(prices::quote).limit(BURST).forEach(calls::add);
          }
          return held.get() >= FAILURES_TO_EJECT;
        });

    doomed.close();
    assertThat(calls).map(CompletableFuture::join).containsOnly("second");
    startQuoting("restarted", port);
    CompletableFuture<Void> stop = CompletableFuture.runAsync(second::close);

    while (!stop.isDone()) {
      assertThat(prices.quote().join()).isIn("second", "restarted");
    }
    assertThat(Stream.generate(prices::quote).limit(BURST).map(CompletableFuture::join))
        .containsOnly("restarted");
  }

  private RpcServer startQuoting(String name, int port) {
    Prices prices = () -> CompletableFuture.completedFuture(name);
    return resources.closing(RpcServer.builder().port(port).service(Prices.class, prices).build());
  }

  private static long callsOf(RpcServer server) {
    long[] total = {0};
    server.engine().follow((method, stats) -> total[0] += stats.total());
    return total[0];
  }
}
