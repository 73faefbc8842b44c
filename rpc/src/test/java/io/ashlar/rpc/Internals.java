package io.ashlar.rpc;

import io.ashlar.rpc.server.ServerEngine;

/** Gives the generated tests access to package-private code. */
public final class Internals {
  private Internals() {}

  public static ServerEngine engine(RpcServer server) {
    return server.engine();
  }
}
