package io.ashlar.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The promises that every transport keeps. */
public abstract class TransportContractTest {
  private final Queue<Recorder> accepted = new ConcurrentLinkedQueue<>();

  /** The side that connects. */
  protected abstract Transport client();

  /** The side that listens; may be the same object. */
  protected abstract Transport server();

  /** Returns an address to listen at, and then the one to connect to. */
  protected abstract InetSocketAddress address();

  /** Waits until a condition holds, and fails after a long time. */
  protected abstract void await(BooleanSupplier condition);

  @Test
  void deliversBytesInTheOrderInWhichTheyWereSent() {
    Recorder client = connect();
    byte[] sent = new byte[1_000_000];
    new Random(1).nextBytes(sent);
    AtomicInteger released = new AtomicInteger();
    int pieces = 0;
    for (int from = 0; from < sent.length; pieces++) {
      int start = from;
      int length = Math.min(1 + pieces * 37 % 9_000, sent.length - from);
      if (pieces % 2 == 0) {
        client.run(connection -> connection.write(sent, start, length));
      } else {
        int half = length / 2;
        client.run(connection ->
            connection.send(
                released::incrementAndGet,
                ByteBuffer.wrap(sent, start, half),
                ByteBuffer.wrap(sent, start + half, length - half)));
      }
      from += length;
    }
    client.run(Connection::flush);

    await(() -> accepted().size() == sent.length);
    assertThat(accepted().received()).isEqualTo(sent);
    int sends = pieces / 2;
    await(() -> released.get() == sends);
  }

  @Test
  void redeliversUnconsumedBytes() {
    List<String> messages = new ArrayList<>();
    Recorder client =
        connect(recorder ->
            recorder.reader =
                bytes -> {
                  while (bytes.remaining() >= 2
                      && bytes.remaining() >= 2 + bytes.getShort(bytes.position())) {
                    byte[] message = new byte[bytes.getShort()];
                    bytes.get(message);
                    messages.add(new String(message, StandardCharsets.UTF_8));
                  }
                });

    List<String> sent = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      String message = "message " + i + " ".repeat(i * 50);
      sent.add(message);
      byte[] text = message.getBytes(StandardCharsets.UTF_8);
      ByteBuffer frame = ByteBuffer.allocate(2 + text.length);
      frame.putShort((short) text.length).put(text).flip();
      int cut = i * 7 % frame.limit();
      client.run(connection -> {
        connection.write(frame.array(), 0, cut);
        connection.flush();
      });
      client.run(connection -> {
        connection.write(frame.array(), cut, frame.limit() - cut);
        connection.flush();
      });
    }

    await(() -> accepted().batches > 0 && messages.size() == sent.size());
    assertThat(messages).isEqualTo(sent);
  }

  @Test
  void runsCallbacksAndTasksOfAConnectionInOneThread() {
    Recorder client = connect();
    client.write("hello");
    await(() -> accepted().size() == 5);

    assertThat(accepted().threads).containsOnly(accepted().threads.peek());
    Queue<Boolean> inTransportThread = new ConcurrentLinkedQueue<>();
    client.run(connection -> inTransportThread.add(client().isTransportThread()));
    await(() -> !inTransportThread.isEmpty());
    assertThat(inTransportThread).containsExactly(true);
  }

  @Test
  void reportsThatNothingListens() {
    Recorder client = new Recorder();
    client.connection = client().connect(address(), connection -> client);

    await(() -> client.closes.get() > 0);
    assertThat(client.cause).isInstanceOf(IOException.class).hasMessageContaining("refused");
    assertThat(client.opened).isFalse();
  }

  @Test
  void slowReaderStopsTheWriter() {
    Recorder client = connect();
    AtomicBoolean paused = new AtomicBoolean();
    accepted()
        .run(connection -> {
          connection.pauseReading();
          paused.set(true);
        });
    await(paused::get);
    byte[] piece = new byte[10_000];
    int most = 5_000;
    AtomicInteger written = new AtomicInteger();
    AtomicInteger stopped = new AtomicInteger();
    while (stopped.get() == 0) {
      int before = written.get();
      assertThat(before).isLessThan(most);
      client.run(connection -> {
        if (connection.isWritable()) {
          connection.write(piece, 0, piece.length);
          connection.flush();
          written.incrementAndGet();
        } else {
          stopped.incrementAndGet();
        }
      });
      await(() -> written.get() > before || stopped.get() > 0);
    }
    int readWhilePaused = accepted().size();
    assertThat(client.writables).hasValue(0);

    accepted().run(Connection::resumeReading);

    await(() -> client.writables.get() == 1);
    await(() -> accepted().size() == written.get() * piece.length);
    assertThat(readWhilePaused).isZero();
  }

  @Test
  void redeliversUnconsumedBytesAfterReadingResumes() {
    Recorder client =
        connect(recorder ->
            recorder.reader =
                bytes -> {
                  recorder.take(bytes, 1);
                  recorder.connection().pauseReading();
                });
    client.write("abc");

    await(() -> accepted().size() == 1);
    client.write("d");
    for (int size = 2; size <= 4; size++) {
      int expected = size;
      accepted().run(Connection::resumeReading);
      await(() -> accepted().size() == expected);
    }
    assertThat(accepted().text()).isEqualTo("abcd");
    accepted().run(Connection::resumeReading); // Otherwise it would not see the client close.
  }

  /** Fails if the end of the stream overtakes the task that presents the unconsumed bytes again. */
  @Test
  void closeWaitsForAReaderThatPausesAndResumesInOneCallback() {
    Recorder client =
        connect(recorder ->
            recorder.reader =
                bytes -> {
                  recorder.take(bytes, Math.min(1, bytes.remaining()));
                  recorder.connection().pauseReading();
                  recorder.connection().resumeReading();
                });

    client.run(connection -> {
      connection.write(new byte[2_000], 0, 2_000);
      connection.close();
    });

    await(() -> accepted().closes.get() > 0);
    assertThat(accepted().size()).isEqualTo(2_000);
  }

  @Test
  void closeDeliversTheLastBytesAlthoughTheOtherSideIsSending() {
    Recorder client = connect();
    byte[] response = new byte[300_000];
    new Random(2).nextBytes(response);
    client.write("a request that the server never reads");
    accepted()
        .run(connection -> {
          connection.pauseReading();
          connection.write(response, 0, response.length);
          connection.close();
        });
    client.write("another one");

    await(() -> client.closes.get() > 0);
    assertThat(client.cause).isNull();
    assertThat(client.received()).isEqualTo(response);
    await(() -> accepted().closes.get() > 0);
    assertThat(accepted().cause).isNull();
  }

  @Test
  void resetTellsTheOtherSide() {
    Recorder client = connect();

    client.run(Connection::reset);

    await(() -> accepted().closes.get() > 0 && client.closes.get() > 0);
    assertThat(accepted().cause).isInstanceOf(IOException.class);
    assertThat(client.cause).isNull();
  }

  @Test
  void closedConnectionReleasesBuffersAndDropsBytes() {
    Recorder client = connect();
    AtomicInteger released = new AtomicInteger();
    client.run(connection -> {
      connection.close();
      connection.close();
      connection.reset();
      connection.write(new byte[] {1}, 0, 1);
      connection.send(released::incrementAndGet, ByteBuffer.allocate(10));
      connection.send(released::incrementAndGet, ByteBuffer.allocate(100_000));
      connection.flush();
      assertThat(connection.isOpen()).isFalse();
      assertThat(connection.isWritable()).isFalse();
      released.incrementAndGet();
    });

    await(() -> released.get() == 3 && accepted().closes.get() == 1 && client.closes.get() == 1);
    assertThat(accepted().size()).isZero();
  }

  @Test
  void unsentBuffersAreReleasedWhenTheConnectionIsLost() {
    Recorder client = connect();
    accepted().run(Connection::pauseReading);
    AtomicInteger released = new AtomicInteger();
    client.run(connection -> {
      for (int i = 0; i < 100; i++) {
        connection.send(released::incrementAndGet, ByteBuffer.allocate(100_000));
      }
      connection.flush();
      connection.reset();
    });

    await(() -> released.get() == 100);
  }

  @Test
  void attemptToConnectCanBeAbandoned() {
    Listener listener = listen(recorder -> {});
    Recorder client = new Recorder();
    client.connection = client().connect(listener.address(), connection -> client);
    client.run(Connection::close);

    await(() -> client.closes.get() > 0);
    assertThat(client.cause).isNull();
    await(() -> accepted.stream().allMatch(recorder -> recorder.closes.get() == 1));
  }

  @Test
  void closedListenerRejectsConnections() {
    Listener listener = listen(recorder -> {});
    listener.close();
    Recorder client = new Recorder();
    client.connection = client().connect(listener.address(), connection -> client);

    await(() -> client.closes.get() > 0);
    assertThat(client.cause).isInstanceOf(IOException.class);
  }

  /** Opens a connection to a recording server. */
  protected final Recorder connect() {
    return connect(recorder -> {});
  }

  Recorder connect(Consumer<Recorder> server) {
    Listener listener = listen(server);
    Recorder client = new Recorder();
    client.connection = client().connect(listener.address(), connection -> client);
    await(() -> client.opened && !accepted.isEmpty() && accepted().opened);
    return client;
  }

  private Listener listen(Consumer<Recorder> options) {
    return server()
        .listen(
            address(),
            connection -> {
              Recorder recorder = new Recorder();
              recorder.connection = connection;
              options.accept(recorder);
              accepted.add(recorder);
              return recorder;
            });
  }

  /** The accepted side of the only connection. */
  protected final Recorder accepted() {
    return accepted.element();
  }

  /** Keeps what a connection reports. */
  public static final class Recorder implements ConnectionHandler {
    final Queue<Thread> threads = new ConcurrentLinkedQueue<>();
    final AtomicInteger writables = new AtomicInteger();
    final AtomicInteger closes = new AtomicInteger();
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    volatile @Nullable Connection connection;
    volatile Consumer<ByteBuffer> reader = buffer -> take(buffer, buffer.remaining());
    volatile boolean opened;
    volatile int batches;
    volatile @Nullable IOException cause;

    /** Creates the handler of one side. */
    public Recorder() {}

    /** Returns the reason of the connection's end. */
    public @Nullable IOException closed() {
      return cause;
    }

    Connection connection() {
      Connection present = connection;
      assertThat(present).isNotNull();
      return present;
    }

    void run(Consumer<Connection> action) {
      Connection present = connection();
      present.executor().execute(() -> action.accept(present));
    }

    void write(String text) {
      byte[] ascii = text.getBytes(StandardCharsets.US_ASCII);
      run(present -> {
        present.write(ascii, 0, ascii.length);
        present.flush();
      });
    }

    void take(ByteBuffer buffer, int length) {
      assertThat(buffer.hasArray()).isTrue();
      synchronized (bytes) {
        bytes.write(buffer.array(), buffer.arrayOffset() + buffer.position(), length);
      }
      buffer.position(buffer.position() + length);
    }

    int size() {
      synchronized (bytes) {
        return bytes.size();
      }
    }

    byte[] received() {
      synchronized (bytes) {
        return bytes.toByteArray();
      }
    }

    String text() {
      return new String(received(), StandardCharsets.US_ASCII);
    }

    @Override
    public void onOpen() {
      threads.add(Thread.currentThread());
      opened = true;
    }

    @Override
    public void onRead(ByteBuffer buffer) {
      threads.add(Thread.currentThread());
      reader.accept(buffer);
    }

    @Override
    public void onReadComplete() {
      batches++;
    }

    @Override
    public void onWritable() {
      writables.incrementAndGet();
    }

    @Override
    public void onClosed(@Nullable IOException reason) {
      cause = reason;
      closes.incrementAndGet();
    }
  }
}
