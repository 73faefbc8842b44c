package io.ashlar.examples.tuning;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP relay that delays each request by a millisecond, the typical latency to a database in
 * another availability zone. On loopback, round trips and pools would hardly matter.
 */
final class DistantNetwork implements AutoCloseable {
  private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final LongAdder roundTrips = new LongAdder();

  DistantNetwork(int serverPort) throws IOException {
    threads.execute(() -> accept(serverPort));
  }

  private void accept(int serverPort) {
    try (listener) {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
        threads.execute(() -> copy(client, server, this::delay));
        threads.execute(() -> copy(server, client, () -> {}));
      }
    } catch (IOException closed) {
      threads.shutdown();
    }
  }

  private void delay() {
    roundTrips.increment();
    LockSupport.parkNanos(DELAY_NANOS);
  }

  private static void copy(Socket from, Socket to, Runnable beforeWrite) {
    byte[] buffer = new byte[1 << 16];
    try (from;
        to) {
      to.setTcpNoDelay(true);
      for (int count = from.getInputStream().read(buffer);
          count >= 0;
          count = from.getInputStream().read(buffer)) {
        beforeWrite.run();
        to.getOutputStream().write(buffer, 0, count);
      }
    } catch (IOException closed) {
      // Either side has left.
    }
  }

  int port() {
    return listener.getLocalPort();
  }

  long roundTrips() {
    return roundTrips.sum();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
