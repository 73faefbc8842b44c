package io.ashlar.rpc.server;

import io.ashlar.rpc.RpcServer;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/** Gives the gRPC adapter the engine of a server, which the public API does not show. */
public final class Engines {
  private static final VarHandle ENGINE;

  static {
    try {
      ENGINE =
          MethodHandles.privateLookupIn(RpcServer.class, MethodHandles.lookup())
              .findVarHandle(RpcServer.class, "engine", ServerEngine.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private Engines() {}

  public static ServerEngine of(RpcServer server) {
    return (ServerEngine) ENGINE.get(server);
  }
}
