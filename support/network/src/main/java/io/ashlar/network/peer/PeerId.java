package io.ashlar.network.peer;

/**
 * Identifies one incarnation of a peer, that is, one run of its process.
 *
 * @param name the name of a member. A client has a name that begins with {@code #} and is valid for
 *     one connection
 * @param incarnation a random number that changes whenever the peer starts
 */
public record PeerId(String name, long incarnation) {
  /** {@return whether the peer is a client rather than a member} */
  public boolean isClient() {
    return name.startsWith("#");
  }
}
