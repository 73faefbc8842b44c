package io.ashlar.network;

import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A way to open and accept ordered connections between processes.
 *
 * <pre>{@code
 * Transport transport = TcpTransport.ofDefaults();
 * Listener listener = transport.listen(new InetSocketAddress(7000), EchoHandler::new);
 * transport.connect(new InetSocketAddress("localhost", 7000), ClientHandler::new);
 * }</pre>
 *
 * <p>Everything above this interface runs unchanged over TCP ({@link TcpTransport}), and on the two
 * transports for tests in the jar with the classifier {@code simulation}.
 *
 * <h2>Threads</h2>
 *
 * Each connection belongs to one thread of the transport. Its callbacks run there, one at a time,
 * and its methods are called there. Nothing may block these threads. A transport with a single
 * thread, which is the default, can serve as the event loop of a whole node: connection callbacks
 * and the tasks and timers submitted to {@link #executor} all run one at a time.
 */
public interface Transport extends AutoCloseable {
  /**
   * Opens a connection. Returns immediately: the handler learns whether the other side accepted.
   *
   * @param address the other side; an unresolved host name is resolved now, outside of the
   *     transport's threads
   * @param handlers creates the handler of this side, before this method returns
   * @return the connection, which is still connecting
   * @throws IllegalStateException if the transport is closed
   */
  Connection connect(InetSocketAddress address, HandlerFactory handlers);

  /**
   * Accepts connections at an address.
   *
   * @param address a local address; with port 0, a free port is chosen
   * @param handlers creates the handler of each accepted connection, in the connection's thread
   * @return the listener, which is ready
   * @throws UncheckedIOException if the address cannot be used
   * @throws IllegalStateException if the transport is closed, or is encrypted and has no
   *     certificate, or authenticates clients without trusted authorities of its own
   */
  Listener listen(InetSocketAddress address, HandlerFactory handlers);

  /**
   * Returns one of the transport's threads as an executor. The transport shuts it down when it is
   * closed.
   *
   * @return the same executor each time
   */
  ScheduledExecutorService executor();

  /**
   * Returns whether the calling thread is a transport's thread, in which nothing may block.
   *
   * @return true inside of callbacks and of tasks that a transport's executor runs
   */
  boolean isTransportThread();

  /**
   * Closes all listeners and connections, as {@link Connection#close} does, and ends the threads.
   * Waits for that, but not longer than a few seconds, and not at all in a transport's thread.
   */
  @Override
  void close();
}
