package io.ashlar.rpc.server;

import io.ashlar.network.ConnectionHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives a connection to the binary protocol or to HTTP, by its first byte. Until that arrives, the
 * binary side has it and enforces the time-out of the handshake.
 */
final class ProtocolSwitch implements ConnectionHandler {
  /** The first letters of HTTP's methods. The preface begins with an A. */
  private static final String HTTP = "CDGHOPT";

  private final Supplier<ConnectionHandler> http;
  private ConnectionHandler current;
  private boolean decided;

  ProtocolSwitch(ConnectionHandler binary, Supplier<ConnectionHandler> http) {
    this.current = binary;
    this.http = http;
  }

  @Override
  public void onOpen() {
    current.onOpen();
  }

  @Override
  public void onRead(ByteBuffer bytes) {
    if (!decided && bytes.hasRemaining()) {
      decided = true;
      if (HTTP.indexOf(bytes.get(bytes.position())) >= 0) {
        ConnectionHandler binary = current;
        current = http.get();
        current.onOpen();
        binary.onClosed(null);
      }
    }
    current.onRead(bytes);
  }

  @Override
  public @Nullable ByteBuffer readTarget() {
    return current.readTarget();
  }

  @Override
  public void onReadComplete() {
    current.onReadComplete();
  }

  @Override
  public void onWritable() {
    current.onWritable();
  }

  @Override
  public void onClosed(@Nullable IOException cause) {
    current.onClosed(cause);
  }
}
