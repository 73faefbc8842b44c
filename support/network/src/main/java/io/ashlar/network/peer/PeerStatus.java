package io.ashlar.network.peer;

import io.ashlar.network.Addresses;
import java.net.InetSocketAddress;

/**
 * The state of the connection with another member.
 *
 * @param name the name of the member
 * @param address where this node connects to it
 * @param connected whether messages can be sent
 * @param state {@code is connected}, or the cause, for example {@code cannot be reached: Connection
 *     refused}
 */
public record PeerStatus(String name, InetSocketAddress address, boolean connected, String state) {
  static final String CONNECTED = "is connected";

  PeerStatus withState(String newState) {
    return new PeerStatus(name, address, newState.equals(CONNECTED), newState);
  }

  /** Returns a sentence such as {@code bob (host2:7000) is connected}. */
  @Override
  public String toString() {
    return name + " (" + Addresses.format(address) + ") " + state;
  }
}
