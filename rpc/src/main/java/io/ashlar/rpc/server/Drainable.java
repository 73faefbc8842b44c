package io.ashlar.rpc.server;

/** A connection that a server ends in two steps. Called by any thread. */
public interface Drainable {
  /** Asks the client to make its further calls elsewhere. */
  void beginShutdown();

  /** Ends the connection, although calls may be running. */
  void endShutdown();
}
