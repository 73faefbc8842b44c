package io.ashlar.coordination;

import static io.ashlar.coordination.Clients.eventually;
import static io.ashlar.testkit.Eventually.eventuallyReaches;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.proxy.ProxyConfig;
import io.ashlar.loadbalancer.proxy.ReverseProxy;
import io.ashlar.rpc.Idempotent;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcServer;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Real clients that follow a registry. */
@Timeout(300)
@Tag("server")
@ExtendWith(ChildOutputOnFailure.class)
class DiscoveryUnderLoadTest {
  @RegisterExtension final Clients clients = new Clients(Backend.RAFT);

  public interface Stock {
    @Idempotent
    String server();
  }

  /** A process with a server. The arguments are its name, the backend and its port. */
  static final class StockServer {
    public static void main(String[] arguments) throws IOException {
      RpcServer server = RpcServer.builder().service(Stock.class, () -> arguments[0]).build();
      Coordinator coordinator =
          connect(Backend.valueOf(arguments[1]), Integer.parseInt(arguments[2]));
      coordinator
          .registry()
          .register("stock", Endpoint.of(arguments[0], "localhost", server.port()));
      System.in.read();
    }
  }

  private static Coordinator connect(Backend backend, int port) {
    // A stall must not expire the living servers before the killed one.
    return backend.open(
        port, CoordinationOptions.ofDefaults().withTimeToLive(Duration.ofSeconds(8)));
  }

  private ChildJvm startServer(String name, Backend backend, int port) {
    return clients.closing(
        ChildJvm.builder(StockServer.class)
            .jvmArguments("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
            .arguments(name, backend.name(), Integer.toString(port))
            .start());
  }

  @Test
  @Tag("long")
  void noCallFailsWhileAServerIsKilledOneIsAddedAndTheRegistryRestarts() throws Exception {
    assertNoCallFails(Backend.RAFT);
  }

  @Test
  @Tag("soak")
  void noCallFailsOnConsulEither() throws Exception {
    assertNoCallFails(Backend.CONSUL);
  }

  private void assertNoCallFails(Backend backend) throws Exception {
    int port = FreePorts.next();
    AutoCloseable firstRegistry = clients.server(backend, port);
    ChildJvm a = startServer("a", backend, port);
    startServer("b", backend, port);
    startServer("c", backend, port);
    ServiceRegistry registry = clients.closing(connect(backend, port)).registry();
    Callable<List<String>> registered =
        () -> registry.lookup("stock").stream().map(Endpoint::id).toList();
    eventually().until(registered, List.of("a", "b", "c")::equals);
    Stock stock =
        clients
            .closing(
                RpcClient.builder().source(registry.source("stock")).timeout(Clients.LONG).build())
            .service(Stock.class);
    Load load = clients.closing(new Load(stock));
    load.awaitCallsTo("a", "b", "c");

    a.kill();
    startServer("d", backend, port);
    load.awaitCallsTo("b", "c", "d");
    eventually().until(registered, List.of("b", "c", "d")::equals);

    firstRegistry.close();
    load.awaitCallsTo("b", "c", "d");
    clients.server(backend, port); // without its data
    eventually()
        .ignoreException(BackendUnavailableException.class)
        .until(registered, List.of("b", "c", "d")::equals);
    load.awaitCallsTo("b", "c", "d");

    load.close();
    System.out.println(backend + ": " + load.calls + " calls, " + load.failures.size() + " failed");
    assertThat(load.failures).isEmpty();
  }

  /** Four threads that call until they are closed. */
  private static final class Load implements AutoCloseable {
    final AtomicLong calls = new AtomicLong();
    final List<RuntimeException> failures = new CopyOnWriteArrayList<>();
    private final Set<String> called = ConcurrentHashMap.newKeySet();
    private final List<CompletableFuture<Void>> threads;
    private volatile boolean isClosed;

    Load(Stock stock) {
      threads =
          Stream.generate(() ->
                  CompletableFuture.runAsync(() -> call(stock), task -> new Thread(task).start()))
              .limit(4)
              .toList();
    }

    private void call(Stock stock) {
      while (!isClosed && failures.isEmpty()) {
        try {
          called.add(stock.server());
          calls.incrementAndGet();
          LockSupport.parkNanos(1_000_000); // leaves processor time to the starting servers
        } catch (RuntimeException e) {
          failures.add(e);
        }
      }
    }

    void awaitCallsTo(String... servers) {
      called.clear();
      eventuallyReaches(calls.get() + 500, () -> calls.get() + failures.size());
      eventually().until(() -> !failures.isEmpty() || called.containsAll(List.of(servers)));
      assertThat(failures).isEmpty();
    }

    @Override
    public void close() {
      isClosed = true;
      threads.forEach(CompletableFuture::join);
    }
  }

  @Test
  @Tag("long")
  void proxyFollowsTheRegistry() throws IOException {
    HttpServer origin =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    origin.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write("tea".getBytes(UTF_8));
          exchange.close();
        });
    origin.start();
    clients.closing(() -> origin.stop(0));
    ServiceRegistry registry = clients.coordinator().registry();
    ProxyConfig config =
        ProxyConfig.parse(
            "lb",
            "listen: 127.0.0.1:0\nadmin: none\nwarmUp: 0s\nclusters: {a: {source: stock}}\nroutes: [{cluster: a}]");
    ReverseProxy proxy =
        clients.closing(ReverseProxy.start(config, Map.of("stock", registry.source("stock"))));

    registry.register("stock", Endpoint.of("one", "127.0.0.1", origin.getAddress().getPort()));

    eventually()
        .until(() ->
            Backend.request(proxy.address().getPort(), "GET", "items", new byte[0]).equals("tea"));
  }
}
