package io.ashlar.network;

import java.net.InetSocketAddress;

/** An address at which a {@link Transport} accepts connections. Thread-safe. */
public interface Listener extends AutoCloseable {
  /**
   * Returns the address.
   *
   * @return the local address, with the port that was chosen
   */
  InetSocketAddress address();

  /**
   * Accepts no further connections. Accepted ones stay open. Unless a thread of the transport calls
   * this method, it waits up to three seconds until the address is free for another listener.
   */
  @Override
  void close();
}
