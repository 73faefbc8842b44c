package io.ashlar.benchmarks.rpc;

import io.ashlar.benchmarks.remote.ServerProcesses;
import io.ashlar.testkit.process.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/** A server in a child process, and a client of it in this one. */
record EchoConnection(ServerProcesses server, EchoProtocol.Client client) implements Closeable {
  static EchoConnection open(String library, int payloadBytes) throws IOException {
    int port = FreePorts.next();
    ServerProcesses server = start(library, Integer.toString(port));
    return new EchoConnection(
        server, EchoProtocol.of(library).connect(port, payload(payloadBytes)));
  }

  /** Opens a connection over TLS, with a library that is a {@link StreamingProtocol}. */
  static EchoConnection openSecure(String library, int payloadBytes)
      throws IOException, InterruptedException {
    Identity identity = Identity.create();
    int port = FreePorts.next();
    ServerProcesses server = start(library, Integer.toString(port), identity.file().toString());
    StreamingProtocol protocol = (StreamingProtocol) EchoProtocol.of(library);
    return new EchoConnection(server, protocol.connect(port, payload(payloadBytes), identity));
  }

  private static ServerProcesses start(String... arguments) {
    return ServerProcesses.start(EchoConnection.class, List.of(List.of(arguments)));
  }

  private static byte[] payload(int bytes) {
    byte[] payload = new byte[bytes];
    new Random(1).nextBytes(payload);
    return payload;
  }

  /** Runs the server. The arguments are the library, the port and, for TLS, the key store. */
  public static void main(String[] arguments) throws Exception {
    ServerProcesses.serve(() -> {
      EchoProtocol protocol = EchoProtocol.of(arguments[0]);
      int port = Integer.parseInt(arguments[1]);
      return arguments.length == 2
          ? protocol.serve(port)
          : ((StreamingProtocol) protocol).serve(port, new Identity(Path.of(arguments[2])));
    });
  }

  @Override
  public void close() throws IOException {
    try (server) {
      client.close();
    }
  }
}
