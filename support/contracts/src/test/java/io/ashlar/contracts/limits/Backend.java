package io.ashlar.contracts.limits;

import io.ashlar.resilience.call.Calls;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcClientBuilder;
import io.ashlar.rpc.RpcServer;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/** A service that hangs or refuses connections, and a client whose clock moves only on request. */
final class Backend implements AutoCloseable {
  enum Kind {
    /** Gives up with a cancellation when it notices that its time is up. */
    PLAIN_HANGING,
    /** Ignores its deadline, and throws an exception of its own afterwards. */
    PLAIN_REFUSED,
    RPC_HANGING,
    RPC_REFUSED
  }

  interface Stock {
    String query();

    CompletableFuture<String> queryAsync();
  }

  /** A privileged port, which no other test can get from the system. */
  private static final int CLOSED_PORT = 1;

  private final AtomicLong clock = new AtomicLong();
  private final CompletableFuture<String> response = new CompletableFuture<>();
  private final CompletableFuture<Boolean> arrived = new CompletableFuture<>();
  private final Deque<Runnable> closeActions = new ArrayDeque<>();
  private final Kind kind;
  private final Stock client;
  private volatile Thread caller;

  Backend(Kind kind, Duration timeout) {
    this.kind = kind;
    RpcClientBuilder rpc = RpcClient.builder().timeout(timeout).ticker(clock::get);
    this.client =
        switch (kind) {
          case PLAIN_HANGING, PLAIN_REFUSED -> new HangingStock();
          case RPC_HANGING -> connect(rpc.address("127.0.0.1", serve()));
          case RPC_REFUSED ->
              connect(
                  rpc.address("127.0.0.1", CLOSED_PORT)
                      .interceptor(call -> arrived.complete(true)));
        };
  }

  private int serve() {
    RpcServer server =
        RpcServer.builder().service(Stock.class, new HangingStock()).ticker(() -> 0).build();
    closeActions.push(server::close);
    return server.port();
  }

  private Stock connect(RpcClientBuilder options) {
    RpcClient connected = options.build();
    closeActions.push(connected::close);
    return connected.service(Stock.class);
  }

  String query() {
    caller = Thread.currentThread();
    return client.query();
  }

  CompletableFuture<String> queryAsync() {
    return client.queryAsync();
  }

  void awaitCall() {
    arrived.join();
  }

  void interruptCaller() {
    caller.interrupt();
  }

  /** Lets the client notice that its time is up. */
  void expire() {
    switch (kind) {
      case PLAIN_HANGING ->
          response.completeExceptionally(new IllegalStateException(new CancellationException()));
      case PLAIN_REFUSED ->
          response.completeExceptionally(new UncheckedIOException(new ConnectException("refused")));
      case RPC_HANGING, RPC_REFUSED -> clock.addAndGet(Duration.ofMillis(100).toNanos());
    }
  }

  @Override
  public void close() {
    response.complete("late");
    closeActions.forEach(Runnable::run);
  }

  private final class HangingStock implements Stock {
    @Override
    public String query() {
      try {
        return queryAsync().get();
      } catch (InterruptedException e) {
        throw Calls.interrupted(e);
      } catch (ExecutionException e) {
        throw (RuntimeException) e.getCause();
      }
    }

    @Override
    public CompletableFuture<String> queryAsync() {
      arrived.complete(true);
      return response;
    }
  }
}
