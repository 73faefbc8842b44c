package io.ashlar.network.peer;

import java.util.List;

/**
 * Opens and keeps the connections of one process: the mesh of a member, or the routes of a client.
 * Confined to the event loop, except where a method says otherwise.
 */
interface Connector extends Link.Owner {
  /** Called by any thread. */
  PeerId self();

  /** Called by any thread. */
  List<PeerStatus> status();

  void start();

  void open(Channel channel);

  void close(Channel channel);

  void close();

  /** Notifies the handlers. Called by any thread if the event loop has ended. */
  void closeChannels();
}
