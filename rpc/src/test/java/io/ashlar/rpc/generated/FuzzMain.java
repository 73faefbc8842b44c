package io.ashlar.rpc.generated;

import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.Listener;
import io.ashlar.network.Transport;
import io.ashlar.network.buffer.UnreadBytes;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.call.MethodSignature;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.Simulation;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.zip.CRC32C;

/**
 * Feeds damaged messages to a server and to the codecs, in a small heap. Valid sessions are changed
 * a little, so that the damage lies behind the first checks.
 *
 * <p>Arguments: the seed and the number of sessions. Ends with an exception if anything but the
 * declared one is thrown.
 */
final class FuzzMain {
  enum Colour {
    RED,
    GREEN
  }

  record Leaf(int id, String name, Colour colour, Instant time, byte[] bytes) {}

  record Node(long id, List<Node> children, Map<String, Leaf> leaves, Optional<Leaf> first) {}

  interface Service {
    Node run(Node node, String text, int[] numbers);
  }

  private final SeededRandom random;
  private int rejected;
  private int responded;

  private FuzzMain(long seed) {
    random = SeededRandom.of(seed);
  }

  public static void main(String[] arguments) {
    FuzzMain fuzz = new FuzzMain(Long.parseLong(arguments[0]));
    int count = Integer.parseInt(arguments[1]);
    fuzz.damageMessages(count);
    fuzz.damageSessions(count);
    System.out.printf(
        "%d messages and %d sessions: %d rejected, %d responded%n",
        count, count, fuzz.rejected, fuzz.responded);
  }

  private Node node(int depth) {
    Leaf leaf =
        new Leaf(
            random.nextInt(), "leaf", Colour.GREEN, Instant.EPOCH, new byte[random.nextInt(9)]);
    List<Node> children = new ArrayList<>();
    for (int i = 0; depth > 0 && i < random.nextInt(3); i++) {
      children.add(node(depth - 1));
    }
    return new Node(random.nextLong(), children, Map.of("a", leaf), Optional.of(leaf));
  }

  private void damageMessages(int count) {
    for (Codec codec : List.of(CompactCodec.ofDefaults(), JsonCodec.ofDefaults())) {
      Format<Object[]> format =
          codec.parameters(MethodSignature.of(Service.class).get(0).parameters());

      for (int i = 0; i < count / 2; i++) {
        Object node = node(3);
        byte[] bytes = damage(format.encode(new Object[] {node, "text", new int[] {1, 2, 300}}));
        try {
          if (format.decode(bytes).length != 3) {
            throw new AssertionError("lost a parameter");
          }
          responded++;
        } catch (CodecException e) {
          rejected++;
        }
      }
    }
  }

  private enum Mutation {
    RANDOM_BYTE,
    FLIP_BIT,
    HUGE_VARINT,
    REPEAT_BYTES,
    DROP_BYTE
  }

  /** Changes, removes, repeats or inserts some bytes. */
  private byte[] damage(byte[] valid) {
    byte[] bytes = valid;
    for (int i = random.nextInt(4); i >= 0 && bytes.length > 0; i--) {
      int at = random.nextInt(bytes.length);
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      out.write(bytes, 0, at);
      switch (Choices.sample(random, Mutation.class)) {
        case RANDOM_BYTE -> out.write(random.nextInt(256));
        case FLIP_BIT -> out.write(bytes[at] ^ 1 << random.nextInt(8));
        case HUGE_VARINT -> out.writeBytes(new byte[] {-1, -1, -1, -1, (byte) random.nextInt(128)});
        case REPEAT_BYTES -> out.write(bytes, at, random.nextInt(bytes.length - at + 1));
        case DROP_BYTE -> {}
      }
      int skipped = Math.min(bytes.length, at + random.nextInt(3));
      out.write(bytes, skipped, bytes.length - skipped);
      bytes = out.toByteArray();
    }
    return bytes;
  }

  private void damageSessions(int count) {
    Simulation simulation = Simulation.builder(1).maxEvents(Long.MAX_VALUE).build();
    LocalTransport transport = new LocalTransport(simulation.executor());
    RpcServer server =
        RpcServer.builder()
            .transport(transport)
            .nonBlocking()
            .ticker(simulation.ticker())
            .maxMessageBytes(1 << 20)
            .service(Service.class, (node, text, numbers) -> node)
            .build();
    for (int i = 0; i < count; i++) {
      LocalConnection connection = transport.accept();
      byte[] bytes = damage(session());
      for (int from = 0; from < bytes.length && connection.open; ) {
        int length = Math.min(1 + random.nextInt(200), bytes.length - from);
        connection.receive(bytes, from, length);
        from += length;
      }
      connection.reset();
      simulation.runFor(Duration.ofMillis(1));
      responded += connection.responded ? 1 : 0;
      rejected += connection.open ? 0 : 1;
    }
    if (!server.describe().contains("calls")) {
      throw new AssertionError(server.describe());
    }
  }

  private byte[] session() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(HexFormat.of().parseHex("4153485201010000"));
    byte[] name = (Service.class.getName() + "/run").getBytes(StandardCharsets.UTF_8);
    frame(out, 6, 0, 0, 0, new byte[] {0, (byte) (name.length + 1)}, name);
    for (int stream = 1; stream <= 3; stream++) {
      Format<Object[]> format =
          CompactCodec.ofDefaults()
              .parameters(MethodSignature.of(Service.class).get(0).parameters());
      byte[] message = format.encode(new Object[] {node(2), "text", new int[] {1}});

      int cut = random.nextInt(message.length);
      byte[] first = Arrays.copyOf(message, cut);
      byte[] rest = Arrays.copyOfRange(message, cut, message.length);
      int checksum = random.nextInt(2) * 2;
      byte[] head = ByteBuffer.allocate(8).putInt(rest.length).putInt(0xC0843D).array();
      frame(out, 1, 9 | checksum, 1, stream, head, first);
      frame(out, 7, 0, 0, 0, new byte[8], new byte[0]);
      frame(out, 4, checksum, 1, stream, rest, new byte[0]);
      frame(out, 5, 0, 0, stream, new byte[0], new byte[0]);
    }
    return out.toByteArray();
  }

  private static void frame(
      ByteArrayOutputStream out, int type, int flags, int codec, int stream, byte[] a, byte[] b) {
    boolean checked = (flags & 2) != 0;
    int length = a.length + b.length + (checked ? 4 : 0);
    ByteBuffer frame = ByteBuffer.allocate(10 + length);
    frame.putInt(length << 8 | type).put((byte) flags).put((byte) codec).putInt(stream);
    frame.put(a).put(b);
    if (checked) {
      CRC32C checksum = new CRC32C();
      checksum.update(frame.array(), 0, frame.position());
      frame.putInt((int) checksum.getValue());
    }
    out.writeBytes(frame.array());
  }

  /** Hands bytes to the server in this thread. */
  static final class LocalTransport implements Transport {
    private final ScheduledExecutorService executor;
    HandlerFactory handlers;

    LocalTransport(ScheduledExecutorService executor) {
      this.executor = executor;
    }

    LocalConnection accept() {
      LocalConnection connection = new LocalConnection(executor);
      connection.handler = handlers.create(connection);
      connection.handler.onOpen();
      return connection;
    }

    @Override
    public Connection connect(InetSocketAddress address, HandlerFactory unused) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Listener listen(InetSocketAddress address, HandlerFactory newHandlers) {
      handlers = newHandlers;
      return new Listener() {
        @Override
        public InetSocketAddress address() {
          return address;
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public ScheduledExecutorService executor() {
      return executor;
    }

    @Override
    public boolean isTransportThread() {
      return true;
    }

    @Override
    public void close() {}
  }

  static final class LocalConnection implements Connection {
    private final ScheduledExecutorService executor;
    private final UnreadBytes unread = new UnreadBytes();
    ConnectionHandler handler;
    boolean open = true;
    boolean responded;

    LocalConnection(ScheduledExecutorService executor) {
      this.executor = executor;
    }

    void receive(byte[] bytes, int from, int length) {
      unread.read(ByteBuffer.wrap(bytes.clone(), from, length), handler::onRead);
      if (open) {
        handler.onReadComplete();
      }
    }

    @Override
    public ScheduledExecutorService executor() {
      return executor;
    }

    @Override
    public InetSocketAddress remoteAddress() {
      return InetSocketAddress.createUnresolved("fuzz", 1);
    }

    @Override
    public boolean isOpen() {
      return open;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      responded |= length > 3 && bytes[offset + 3] == 2;
    }

    @Override
    public void send(Runnable release, ByteBuffer... buffers) {
      release.run();
    }

    @Override
    public void flush() {}

    @Override
    public boolean isWritable() {
      return open;
    }

    @Override
    public void pauseReading() {}

    @Override
    public void resumeReading() {}

    @Override
    public void close() {
      reset();
    }

    @Override
    public void reset() {
      if (open) {
        open = false;
        executor.execute(() -> handler.onClosed(null));
      }
    }
  }
}
