package io.ashlar.benchmarks.suites.kv;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Three nodes in this JVM that talk over loopback.
 *
 * @param nodes the nodes; all calls are made at the first one
 */
record LocalCluster(List<StoreNode> nodes) implements AutoCloseable {
  private static final int SIZE = 3;

  /** Starts the nodes and waits until all take part. */
  static LocalCluster start(String adapter) {
    StoreSystem system = StoreSystem.named(adapter);
    List<Integer> ports = freePorts();
    List<StoreNode> nodes = new ArrayList<>();
    for (int index = 0; index < SIZE; index++) {
      nodes.add(system.start(index, ports));
    }
    LocalCluster cluster = new LocalCluster(nodes);
    cluster.first().awaitAll();
    return cluster;
  }

  /** Returns a port for each node that was free a moment ago. */
  static List<Integer> freePorts() {
    List<Integer> ports = new ArrayList<>();
    try (ServerSocket one = open();
        ServerSocket two = open();
        ServerSocket three = open()) {
      for (ServerSocket socket : List.of(one, two, three)) {
        ports.add(socket.getLocalPort());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ports;
  }

  private static ServerSocket open() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  StoreNode first() {
    return nodes.get(0);
  }

  @Override
  public void close() {
    nodes.forEach(StoreNode::close);
  }
}
