package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Connection;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.Listener;
import io.ashlar.network.Transport;
import io.ashlar.network.simulation.InProcessTransport;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An iteration of a connection's thread costs the same for one call and for a hundred. */
class BatchTest {
  private static final int CALLS = 100;

  interface Echo {
    CompletableFuture<Integer> echo(int number);
  }

  /** Counts the flushes that had something to send, and the tasks. */
  private static final class CountingTransport implements Transport {
    private final Transport inner;
    final AtomicInteger flushes = new AtomicInteger();
    final AtomicInteger tasks = new AtomicInteger();

    CountingTransport(Transport inner) {
      this.inner = inner;
    }

    private HandlerFactory counting(HandlerFactory handlers) {
      return connection -> handlers.create(counted(connection));
    }

    private Connection counted(Connection connection) {
      ScheduledExecutorService executor =
          proxy(
              ScheduledExecutorService.class,
              connection.executor(),
              name -> {
                if (name.equals("execute")) {
                  tasks.incrementAndGet();
                }
              });
      boolean[] written = {false};
      Connection counting =
          proxy(
              Connection.class,
              connection,
              name -> {
                written[0] |= name.equals("write") || name.equals("send");
                if (name.equals("flush") && written[0]) {
                  written[0] = false;
                  flushes.incrementAndGet();
                }
              });
      return proxy(
          Connection.class,
          counting,
          name -> {},
          name -> name.equals("executor") ? executor : null);
    }

    private static <T> T proxy(Class<T> type, T target, Consumer<String> before) {
      return proxy(type, target, before, name -> null);
    }

    private static <T> T proxy(
        Class<T> type, T target, Consumer<String> before, Function<String, Object> instead) {
      return type.cast(
          Proxy.newProxyInstance(
              type.getClassLoader(),
              new Class<?>[] {type},
              (proxy, method, arguments) -> {
                before.accept(method.getName());
                Object other = instead.apply(method.getName());
                try {
                  return other != null ? other : method.invoke(target, arguments);
                } catch (InvocationTargetException e) {
                  throw e.getCause();
                }
              }));
    }

    @Override
    public Connection connect(InetSocketAddress address, HandlerFactory handlers) {
      return inner.connect(address, counting(handlers));
    }

    @Override
    public Listener listen(InetSocketAddress address, HandlerFactory handlers) {
      return inner.listen(address, counting(handlers));
    }

    @Override
    public ScheduledExecutorService executor() {
      return inner.executor();
    }

    @Override
    public boolean isTransportThread() {
      return inner.isTransportThread();
    }

    @Override
    public void close() {
      inner.close();
    }
  }

  private final InProcessTransport transport = InProcessTransport.ofDefaults();
  private final CountingTransport clientSide = new CountingTransport(transport);
  private final CountingTransport serverSide = new CountingTransport(transport);
  private final RpcServer server =
      RpcServer.builder()
          .transport(serverSide)
          .listenAddress(InetSocketAddress.createUnresolved("echo", 1))
          .nonBlocking()
          .service(Echo.class, CompletableFuture::completedFuture)
          .build();
  private final RpcClient client =
      RpcClient.builder().transport(clientSide).address("echo", 1).nonBlocking().build();

  @AfterEach
  void close() {
    client.close();
    server.close();
    transport.close();
  }

  /** Makes a hundred calls within one task of the thread. */
  private void callInOneIteration() {
    Echo echo = client.service(Echo.class);
    echo.echo(0).join();
    clientSide.flushes.set(0);
    clientSide.tasks.set(0);
    serverSide.flushes.set(0);
    serverSide.tasks.set(0);
    List<CompletableFuture<Integer>> calls = new ArrayList<>();
    CompletableFuture.runAsync(
            () -> {
              for (int i = 0; i < CALLS; i++) {
                calls.add(echo.echo(i));
              }
            },
            transport.executor())
        .join();
    for (int i = 0; i < CALLS; i++) {
      assertThat(calls.get(i).join()).isEqualTo(i);
    }
  }

  @Test
  void responsesOfOneBatchAreFlushedOnce() {
    callInOneIteration();

    assertThat(clientSide.flushes).hasValue(1);
    assertThat(serverSide.flushes).hasValue(1);
  }

  @Test
  void callsOfOneIterationCostOneTask() {
    callInOneIteration();

    assertThat(clientSide.tasks).hasValue(1);
    assertThat(serverSide.tasks).hasValue(0);
  }
}
