package io.ashlar.examples.microblog.node;

import io.ashlar.network.Connection;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.Listener;
import io.ashlar.network.Transport;
import io.ashlar.rpc.Idempotent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Cuts links between processes, without the privileges that a real firewall needs. It controls only
 * the connections that its own process opens, so both ends of a link must block each other.
 * Thread-safe.
 */
public final class Firewall {
  /** Nothing listens on this port. */
  private static final InetSocketAddress NOWHERE =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

  /** The rpc service, which exists only with {@code FAULTS=on}. */
  public interface Rules {
    /**
     * Stops reading from the connections to these ports, and makes new connections to them fail.
     * Unblocks all other ports.
     */
    @Idempotent
    void block(Set<Integer> ports);
  }

  /** The latest connection to each port. */
  private final Map<Integer, Connection> connections = new ConcurrentHashMap<>();

  private volatile Set<Integer> blocked = Set.of();

  Firewall() {}

  void block(Set<Integer> ports) {
    blocked = Set.copyOf(ports);
    connections.forEach((port, connection) ->
        connection
            .executor()
            .execute(ports.contains(port) ? connection::pauseReading : connection::resumeReading));
  }

  /** Wraps a transport in this firewall. Closing the wrapper closes the given transport. */
  Transport guard(Transport transport) {
    return new Transport() {
      @Override
      public Connection connect(InetSocketAddress address, HandlerFactory handlers) {
        Connection connection =
            transport.connect(blocked.contains(address.getPort()) ? NOWHERE : address, handlers);
        connections.put(address.getPort(), connection);
        return connection;
      }

      @Override
      public Listener listen(InetSocketAddress address, HandlerFactory handlers) {
        return transport.listen(address, handlers);
      }

      @Override
      public ScheduledExecutorService executor() {
        return transport.executor();
      }

      @Override
      public boolean isTransportThread() {
        return transport.isTransportThread();
      }

      @Override
      public void close() {
        transport.close();
      }
    };
  }
}
