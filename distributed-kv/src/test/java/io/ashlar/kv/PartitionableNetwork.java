package io.ashlar.kv;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/**
 * TCP relays between local processes, which can cut one process off from the others. Needs Linux,
 * where all of 127.0.0.0/8 is loopback.
 *
 * <p>Each process resolves {@code localhost} to an address of its own, at which relays listen on
 * the ports of all nodes. A relay therefore knows both ends of a connection without reading its
 * bytes.
 */
final class PartitionableNetwork implements AutoCloseable {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<ServerSocket> listeners = new ArrayList<>();
  private final AtomicLong droppedBytes = new AtomicLong();
  private volatile int isolated = -1;

  PartitionableNetwork(List<Integer> ports) throws IOException {
    for (int from = 0; from < ports.size(); from++) {
      for (int to = 0; to < ports.size(); to++) {
        ServerSocket listener =
            new ServerSocket(ports.get(to), 50, InetAddress.getAllByName(localhostOf(from))[0]);
        List<Integer> ends = List.of(from, to);
        listeners.add(listener);
        threads.execute(() -> accept(listener, ends));
      }
    }
  }

  static String localhostOf(int node) {
    return "127.0.0." + (10 + node);
  }

  void isolate(int node) {
    isolated = node;
  }

  void heal() {
    isolated = -1;
  }

  long droppedBytes() {
    return droppedBytes.get();
  }

  private void accept(ServerSocket listener, List<Integer> ends) {
    try {
      while (true) {
        Socket caller = listener.accept();
        threads.execute(() -> relay(caller, ends));
      }
    } catch (IOException e) {
      // The network was closed.
    }
  }

  private void relay(Socket caller, List<Integer> ends) {
    try (caller;
        Socket callee = new Socket(InetAddress.getLoopbackAddress(), caller.getLocalPort())) {
      threads.execute(() -> copy(callee, caller, ends));
      copy(caller, callee, ends);
    } catch (IOException e) {
      // The node is down, and the caller sees its connection end.
    }
  }

  /**
   * A connection that has lost bytes stays silent, because TCP never delivers a stream with a gap.
   */
  private void copy(Socket from, Socket to, List<Integer> ends) {
    try (to) {
      to.setTcpNoDelay(true);
      byte[] buffer = new byte[1 << 14];
      boolean isCut = false;
      for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
        isCut |= ends.contains(isolated);
        if (isCut) {
          droppedBytes.addAndGet(count);
        } else {
          to.getOutputStream().write(buffer, 0, count);
        }
      }
    } catch (IOException e) {
      // One side has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
    threads.shutdown();
  }
}
