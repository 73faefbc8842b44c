package io.ashlar.network.generated;

import io.ashlar.network.Connection;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.Listener;
import io.ashlar.network.Transport;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/** A transport whose connections a test can disturb. */
public record TappedTransport(Transport delegate, List<Connection> connections)
    implements Transport {
  public TappedTransport(Transport delegate) {
    this(delegate, new CopyOnWriteArrayList<>());
  }

  /** Applies a fault to all open connections. */
  public void disturb(Consumer<Connection> fault) {
    executor().execute(() -> connections.stream().filter(Connection::isOpen).forEach(fault));
  }

  private HandlerFactory tap(HandlerFactory handlers) {
    return connection -> {
      connections.add(connection);
      return handlers.create(connection);
    };
  }

  @Override
  public Connection connect(InetSocketAddress address, HandlerFactory handlers) {
    return delegate.connect(address, tap(handlers));
  }

  @Override
  public Listener listen(InetSocketAddress address, HandlerFactory handlers) {
    return delegate.listen(address, tap(handlers));
  }

  @Override
  public ScheduledExecutorService executor() {
    return delegate.executor();
  }

  @Override
  public boolean isTransportThread() {
    return delegate.isTransportThread();
  }

  @Override
  public void close() {
    delegate.close();
  }
}
