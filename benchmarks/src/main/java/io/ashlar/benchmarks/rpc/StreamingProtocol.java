package io.ashlar.benchmarks.rpc;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** An {@link EchoProtocol} that also has TLS, and streams in its responses. */
interface StreamingProtocol extends EchoProtocol {
  /** How many copies of the payload a stream returns. */
  int MESSAGES = 64;

  /** Serves over TLS, or in plain text if there is no identity. */
  Closeable serve(int port, @Nullable Identity identity) throws IOException;

  /** Returns a client that trusts the identity, or uses plain text if there is none. */
  StreamingClient connect(int port, byte[] payload, @Nullable Identity identity) throws IOException;

  @Override
  default Closeable serve(int port) throws IOException {
    return serve(port, null);
  }

  @Override
  default StreamingClient connect(int port, byte[] payload) throws IOException {
    return connect(port, payload, null);
  }

  /** A client that can also read a stream. */
  interface StreamingClient extends Client {
    /** Reads all messages of one stream, and returns the sum of their sizes. */
    long download();
  }
}
