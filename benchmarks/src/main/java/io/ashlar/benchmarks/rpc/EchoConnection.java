package io.ashlar.benchmarks.rpc;

import io.ashlar.benchmarks.remote.ServerProcesses;
import io.ashlar.testkit.process.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** A server in a child process, and a client of it in this one. */
record EchoConnection(ServerProcesses server, EchoProtocol.Client client) implements Closeable {
  static EchoConnection open(String library, int payloadBytes) throws IOException {
    byte[] payload = new byte[payloadBytes];
    new Random(1).nextBytes(payload);
    int port = FreePorts.next();
    ServerProcesses server =
        ServerProcesses.start(
            EchoConnection.class, List.of(List.of(library, Integer.toString(port))));
    return new EchoConnection(server, EchoProtocol.of(library).connect(port, payload));
  }

  /** Runs the server. The arguments are the library and the port. */
  public static void main(String[] arguments) throws Exception {
    ServerProcesses.serve(
        () -> EchoProtocol.of(arguments[0]).serve(Integer.parseInt(arguments[1])));
  }

  @Override
  public void close() throws IOException {
    try (server) {
      client.close();
    }
  }
}
