package io.ashlar.network.simulation;

import io.ashlar.network.Connection;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.Listener;
import io.ashlar.network.Transport;
import io.ashlar.testkit.simulation.SimulatedNode;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The connections of one simulated node.
 *
 * <p>The host name of an address is the name of a node: {@code
 * InetSocketAddress.createUnresolved("stock-1", 7000)}. Everything happens on the simulation's
 * thread, in the node's time. After a crash no callback follows; the node's next incarnation
 * creates a new transport.
 */
public final class SimulatedTransport implements Transport {
  private final SimulatedNode node;
  private final Map<String, String> misleadingNames;
  private boolean closed;

  private SimulatedTransport(SimulatedNode node, Map<String, String> misleadingNames) {
    this.node = Objects.requireNonNull(node, "node");
    this.misleadingNames = misleadingNames;
  }

  /**
   * Returns a transport for the current incarnation of a node.
   *
   * @param node the node whose program uses it
   * @return a new transport
   */
  public static SimulatedTransport of(SimulatedNode node) {
    return of(node, Map.of());
  }

  /**
   * Returns a transport for which some host names lead to other nodes, as outdated DNS records do.
   *
   * @param node the node whose program uses it
   * @param misleadingNames the node that each such name leads to, which need not exist. Each
   *     connect reads the map, so a test can change it
   * @return a new transport
   */
  public static SimulatedTransport of(SimulatedNode node, Map<String, String> misleadingNames) {
    return new SimulatedTransport(node, misleadingNames);
  }

  @Override
  public Connection connect(InetSocketAddress address, HandlerFactory handlers) {
    requireOpen();
    String other = misleadingNames.get(address.getHostString());
    InetSocketAddress target =
        other == null ? address : InetSocketAddress.createUnresolved(other, address.getPort());
    TransportConnection connection = new TransportConnection(node.executor(), target);
    connection.begin(handlers.create(connection));
    try {
      connection.attach(node.connect(target.getHostString(), target.getPort(), connection));
    } catch (IllegalArgumentException e) {
      connection.fail(new UnknownHostException("no node " + address.getHostString()));
    }
    return connection;
  }

  @Override
  public Listener listen(InetSocketAddress address, HandlerFactory handlers) {
    requireOpen();
    node.listen(
        address.getPort(),
        accepted -> {
          InetSocketAddress peer = InetSocketAddress.createUnresolved(accepted.peerName(), 0);
          TransportConnection connection = new TransportConnection(node.executor(), peer);
          connection.attach(accepted);
          connection.begin(handlers.create(connection));
          return connection;
        });
    return new SimulatedListener(address);
  }

  @Override
  public ScheduledExecutorService executor() {
    return node.executor();
  }

  /** Returns true: nothing may block in a simulation. */
  @Override
  public boolean isTransportThread() {
    return true;
  }

  /** Rejects further connections. Open ones end with the node. */
  @Override
  public void close() {
    closed = true;
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the transport is closed");
    }
  }

  /** A port of the node. */
  private final class SimulatedListener implements Listener {
    private final InetSocketAddress address;

    SimulatedListener(InetSocketAddress address) {
      this.address = address;
    }

    @Override
    public InetSocketAddress address() {
      return address;
    }

    @Override
    public void close() {
      node.listen(
          address.getPort(),
          rejected -> {
            rejected.reset();
            return (connection, bytes) -> {};
          });
    }
  }
}
