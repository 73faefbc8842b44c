package io.ashlar.kv.generated;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.Handshake;
import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.Transport;
import io.ashlar.network.bytes.ByteOutput;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Builds the bytes of an anonymous client by hand, so that a test can break the protocol. */
public final class RawFrames {
  private static final int PORT = 7000;
  private static final int MAX_CHANNEL_ID = 4;

  // The kinds of frames, from docs/formats/peers.md.
  private static final byte HELLO = 1;
  private static final byte OPEN = 5;
  private static final byte ACCEPT = 6;
  static final byte MESSAGE = 9;
  private static final byte PART = 10;

  private static final int PART_BYTES = 60_000;

  private RawFrames() {}

  /** Opens a connection, writes the stream, and ignores the responses. */
  public static void send(Transport transport, String host, ByteOutput stream) {
    transport.connect(
        InetSocketAddress.createUnresolved(host, PORT),
        connection -> new Sender(connection, stream));
  }

  /** Appends a message for the channel of the handshake, in as many frames as it needs. */
  public static void message(ByteOutput stream, byte[] message) {
    for (int start = 0; start < message.length; start += PART_BYTES) {
      int from = start;
      int length = Math.min(PART_BYTES, message.length - from);
      frame(
          stream,
          from + length == message.length ? MESSAGE : PART,
          1,
          out -> out.writeBytes(message, from, length));
    }
  }

  public static ByteOutput handshake(String channel) {
    ByteOutput stream = new ByteOutput(256);
    stream.writeBytes("ASHP".getBytes(UTF_8), 0, 4);
    frame(
        stream,
        HELLO,
        0,
        out -> {
          out.writeByte(1);
          out.writeByte(1);
          out.writeText("default");
          out.writeLong(0);
          out.writeText("#client");
          out.writeText("");
          out.writeLong(1);
          out.writeLong(1);
        });
    frame(
        stream,
        OPEN,
        1,
        out -> {
          out.writeText(channel);
          out.writeArray(new Handshake(0, false, "").encode());
        });
    IntStream.rangeClosed(1, MAX_CHANNEL_ID)
        .forEach(id ->
            frame(
                stream,
                ACCEPT,
                1,
                out -> {
                  out.writeInt(id);
                  out.writeText("");
                }));
    return stream;
  }

  static void frame(ByteOutput stream, byte kind, int channel, Consumer<ByteOutput> writer) {
    byte[] body = Fields.encode(writer);
    byte[] checked =
        ByteBuffer.allocate(5 + body.length).put(kind).putInt(channel).put(body).array();
    CRC32C checksum = new CRC32C();
    checksum.update(checked);
    stream.writeInt(body.length);
    stream.writeInt((int) checksum.getValue());
    stream.writeBytes(checked, 0, checked.length);
  }

  private record Sender(Connection connection, ByteOutput stream) implements ConnectionHandler {
    @Override
    public void onOpen() {
      connection.write(stream.array(), 0, stream.size());
      connection.flush();
      connection
          .executor()
          .schedule(connection::close, stream.size() > PART_BYTES ? 500 : 5, TimeUnit.MILLISECONDS);
    }

    @Override
    public void onRead(ByteBuffer bytes) {
      bytes.position(bytes.limit());
    }

    @Override
    public void onClosed(@Nullable IOException cause) {}
  }
}
