package io.ashlar.network.simulation;

import io.ashlar.network.Connection;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.Listener;
import io.ashlar.network.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Connections within one process, without sockets: for tests that run in real time.
 *
 * <p>Both sides use the same transport object, and addresses are no more than names in it. One
 * daemon thread serves all connections. Thread-safe.
 */
public final class InProcessTransport implements Transport {
  private static final int FIRST_FREE_PORT = 1 << 15;
  private static final long CLOSE_TIMEOUT_SECONDS = 3;

  private final ScheduledThreadPoolExecutor executor;
  private final Map<String, HandlerFactory> listeners = new ConcurrentHashMap<>();
  private final Set<InProcessConnection> connections = ConcurrentHashMap.newKeySet();
  private final AtomicInteger nextPort = new AtomicInteger(FIRST_FREE_PORT);
  private final AtomicBoolean closed = new AtomicBoolean();

  private static final class LoopThread extends Thread {
    LoopThread(Runnable task) {
      super(task, "in-process");
      setDaemon(true);
    }
  }

  private InProcessTransport() {
    executor = new ScheduledThreadPoolExecutor(1, LoopThread::new);
    executor.setRemoveOnCancelPolicy(true);
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /**
   * Returns a transport without connections.
   *
   * @return a new transport
   */
  public static InProcessTransport ofDefaults() {
    return new InProcessTransport();
  }

  @Override
  public Connection connect(InetSocketAddress address, HandlerFactory handlers) {
    requireOpen();
    InProcessConnection connection = new InProcessConnection(executor, address, connections);
    connection.begin(handlers.create(connection));
    executor.execute(() -> open(connection, address));
    return connection;
  }

  private void open(InProcessConnection connection, InetSocketAddress address) {
    HandlerFactory acceptor = listeners.get(key(address));
    if (acceptor == null) {
      connection.failed(new ConnectException("connection refused: " + address));
      return;
    }
    InetSocketAddress back = InetSocketAddress.createUnresolved("in-process", 0);
    InProcessConnection accepted = new InProcessConnection(executor, back, connections);
    accepted.begin(acceptor.create(accepted));
    connection.open(accepted);
  }

  @Override
  public Listener listen(InetSocketAddress address, HandlerFactory handlers) {
    Objects.requireNonNull(handlers, "handlers");
    requireOpen();
    InetSocketAddress chosen =
        address.getPort() != 0
            ? address
            : InetSocketAddress.createUnresolved(
                address.getHostString(), nextPort.getAndIncrement());
    if (listeners.putIfAbsent(key(chosen), handlers) != null) {
      IOException cause = new BindException("cannot listen at " + chosen + ": it is in use");
      throw new UncheckedIOException(cause);
    }
    return new InProcessListener(chosen);
  }

  private static String key(InetSocketAddress address) {
    return address.getHostString() + ":" + address.getPort();
  }

  @Override
  public ScheduledExecutorService executor() {
    return executor;
  }

  @Override
  public boolean isTransportThread() {
    return Thread.currentThread() instanceof LoopThread;
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      listeners.clear();
      connections.forEach(connection -> executor.execute(connection::close));
      executor.execute(executor::shutdown); // after the tasks that these have added
      if (!isTransportThread()) {
        try {
          executor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  private void requireOpen() {
    if (closed.get()) {
      throw new IllegalStateException("the transport is closed");
    }
  }

  /** A name at which connections are accepted. */
  private final class InProcessListener implements Listener {
    private final InetSocketAddress address;

    InProcessListener(InetSocketAddress address) {
      this.address = address;
    }

    @Override
    public InetSocketAddress address() {
      return address;
    }

    @Override
    public void close() {
      listeners.remove(key(address));
    }
  }
}
