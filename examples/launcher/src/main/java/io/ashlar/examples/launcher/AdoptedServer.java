package io.ashlar.examples.launcher;

import io.ashlar.testkit.process.ChildJvm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;

/** A server that the example has started itself, such as PostgreSQL, Kafka or Redis. */
record AdoptedServer(int port, Runnable killer) implements Incarnation {
  private static final int PROBE_MILLIS = 1_000;

  /**
   * Connects and hangs up. The kernel accepts connections even for a suspended process, but only a
   * running server closes its own end in response.
   */
  @Override
  public State probe() {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), PROBE_MILLIS);
      socket.setSoTimeout(PROBE_MILLIS);
      socket.shutdownOutput();
      socket.getInputStream().read();
      return State.UP;
    } catch (SocketTimeoutException e) {
      return State.SILENT;
    } catch (IOException e) {
      return State.DOWN;
    }
  }

  @Override
  public boolean isReady() {
    return true; // The start of a server returns only when it responds.
  }

  @Override
  public boolean isAlive() {
    return probe() != State.DOWN;
  }

  @Override
  public void kill() {
    killer.run();
  }

  @Override
  public void terminate() {
    kill();
  }

  @Override
  public ChildJvm process() {
    throw new UnsupportedOperationException(
        "a database or a broker can only be killed and started");
  }

  @Override
  public String toString() {
    return "port " + port;
  }
}
