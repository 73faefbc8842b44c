package io.ashlar.network.peer;

import io.ashlar.network.Addresses;
import java.net.InetSocketAddress;

/**
 * The state of the connection with another member.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param name the name of the member
 * @param address where this node connects to it
 * @param reason why messages can or cannot be sent, for programs
 * @param state the same for people, for example {@code cannot be reached: Connection refused}; its
 *     wording may change
 */
public record PeerStatus(String name, InetSocketAddress address, Reason reason, String state) {
  static final String CONNECTED = "is connected";

  /** Why messages can or cannot be sent to a member. */
  public enum Reason {
    /** Messages can be sent. */
    CONNECTED,

    /** The connection or the channel is still being opened. */
    PENDING,

    /** The network has reported an error, or the attempt to connect has timed out. */
    UNREACHABLE,

    /** One side has ended the connection, or has stopped responding. */
    DISCONNECTED,

    /** The member serves no clients, and this node is one. */
    SERVES_NO_CLIENTS,

    /** The channel is for administrators, and this node is not one. */
    NOT_AN_ADMINISTRATOR,

    /** One side has rejected the other for any other reason. */
    REJECTED
  }

  /** {@return whether messages can be sent} */
  public boolean isConnected() {
    return reason == Reason.CONNECTED;
  }

  PeerStatus with(Reason newReason, String newState) {
    return new PeerStatus(name, address, newReason, newState);
  }

  /** Returns a sentence such as {@code bob (host2:7000) is connected}. */
  @Override
  public String toString() {
    return name + " (" + Addresses.format(address) + ") " + state;
  }
}
