package io.ashlar.network.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.NettyLeaks;
import io.ashlar.network.Certificates;
import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.Tls;
import io.ashlar.network.Transport;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs random writes, pauses, resumes and closes on both sides of many real connections. Each side
 * sends consecutive numbers, so the model of a direction is two counters: every byte arrives in
 * order, or the reader gets an error.
 */
@ExtendWith(NettyLeaks.class)
@Tag("long")
@Tag("generated")
class ConnectionModelTest {
  private static final int CONNECTIONS = 60;
  private static final int STEPS = 25;

  /** Exceeds the kernel's buffers, so that a close must wait for the reader. */
  private static final int FLOOD_BYTES = 8 << 20;

  private enum Step {
    WRITE,
    SEND,
    FLUSH,
    PAUSE,
    RESUME,
    PAUSE_WHILE_READING
  }

  private enum Ending {
    /** The reader stays paused until the other side has given up sending a flood. */
    CLOSE_BEFORE_A_STALLED_READER,
    /** The stalled reader resets the connection while the other side still tries to send. */
    CLOSE_BEFORE_A_DYING_READER,
    /** The reader stays paused until the other side has stopped waiting for its end. */
    CLOSE_BEFORE_A_LATE_READER,
    /** The same, but the reader was paused before the connection opened. */
    CLOSE_BEFORE_A_READER_THAT_STARTED_PAUSED,
    /** The reader pauses and resumes after each number. */
    CLOSE_BEFORE_A_HESITANT_READER,
    /** The last bytes and the end of the stream are both waiting when the reader resumes. */
    CLOSE_BEFORE_A_PAUSED_READER,
    CLOSE_AFTER_EVERYTHING_HAS_ARRIVED,
    CLOSE_WHILE_THE_OTHER_SIDE_ACTS,
    CLOSE_ON_BOTH_SIDES,
    RESET
  }

  private final Set<String> seen = ConcurrentHashMap.newKeySet();

  @TempDir Path folder;

  @Seeds(value = 2, quick = 1)
  void everyByteArrivesInOrderOrTheReaderGetsAnError(long seed) throws Exception {
    Random random = new Random(seed);
    Tls tls = new Certificates(folder).tls("node");
    int highWaterMark = 1 << (12 + random.nextInt(10));
    List<CompletableFuture<?>> runs = new ArrayList<>();
    try (Transport plain = TcpTransport.builder().threads(2).maxUnsentBytes(highWaterMark).build();
        Transport secure = TcpTransport.builder().threads(2).tls(tls).build()) {
      for (int i = 0; i < CONNECTIONS; i++) {
        // The endings with a flood are used only once for each protocol, because it is expensive.
        Ending ending = Ending.values()[i < 4 ? i / 2 : 2 + i / 2 % (Ending.values().length - 2)];
        Run run = new Run(new Random(random.nextLong()), i % 2 == 0 ? "TCP" : "TLS", ending);
        runs.add(run.start(i % 2 == 0 ? plain : secure));
      }
      for (CompletableFuture<?> run : runs) {
        run.get(1, TimeUnit.MINUTES);
      }
    }

    assertThat(seen).containsAll(Stream.of(Step.values()).map(Step::name).toList());
    assertThat(seen)
        .contains("TCP complete", "TCP error", "TLS complete", "TLS error")
        .contains("closed in time", "left bytes", "read into its own buffer");
  }

  /** One connection. Its steps are drawn in advance, and run one after the other. */
  private final class Run {
    private final Random random;
    private final String protocol;
    private final Ending ending;
    private final Side first;
    private final Side second;
    private final List<String> history = new ArrayList<>();
    private CompletableFuture<?> last;

    Run(Random random, String protocol, Ending ending) {
      this.random = random;
      this.protocol = protocol;
      this.ending = ending;
      this.first = new Side("first", random.nextLong());
      this.second = new Side("second", random.nextLong());
      second.startsPaused = ending == Ending.CLOSE_BEFORE_A_READER_THAT_STARTED_PAUSED;
      this.last = CompletableFuture.allOf(first.opened, second.opened);
    }

    CompletableFuture<?> start(Transport transport) {
      Side client = random.nextBoolean() ? first : second;
      Side server = client.equals(first) ? second : first;
      int port =
          transport.listen(new InetSocketAddress("localhost", 0), server::on).address().getPort();
      transport.connect(new InetSocketAddress("localhost", port), client::on);
      for (int i = second.startsPaused ? 0 : random.nextInt(STEPS); i > 0; i--) {
        anyStep(random.nextBoolean() ? first : second);
      }
      end();
      then(second, "resumes for good", second::resumeForGood);
      return CompletableFuture.allOf(last, first.closed, second.closed)
          .thenRun(() -> {
            check(first, second);
            check(second, first);
            checkEnding();
          });
    }

    private void anyStep(Side side) {
      Step step = Step.values()[random.nextInt(Step.values().length)];
      int words = 1 + random.nextInt(1 << random.nextInt(15));
      seen.add(step.name());
      then(side, step + " " + words, () -> side.perform(step, words));
    }

    private void end() {
      switch (ending) {
        case CLOSE_BEFORE_A_STALLED_READER, CLOSE_BEFORE_A_DYING_READER -> {
          then(second, "stalls", second::stall);
          then(first, "floods", () -> first.perform(Step.SEND, FLOOD_BYTES / Long.BYTES));
        }
        case CLOSE_BEFORE_A_PAUSED_READER -> {
          then(second, "will pause", () -> second.perform(Step.PAUSE_WHILE_READING, 0));
          then(first, "writes", () -> first.perform(Step.WRITE, 100));
        }
        case CLOSE_BEFORE_A_LATE_READER -> {
          deliverEverything();
          then(second, "will pause", () -> second.perform(Step.PAUSE_WHILE_READING, 0));
          then(first, "writes", () -> first.perform(Step.WRITE, 100));
        }
        case CLOSE_BEFORE_A_READER_THAT_STARTED_PAUSED -> {
          then(first, "writes", () -> first.perform(Step.WRITE, 3));
          then(first, "flushes", () -> first.perform(Step.FLUSH, 0));
        }
        case CLOSE_BEFORE_A_HESITANT_READER -> {
          deliverEverything();
          then(second, "hesitates", () -> second.hesitates = true);
          then(first, "writes", () -> first.perform(Step.WRITE, 2_000));
        }
        case CLOSE_AFTER_EVERYTHING_HAS_ARRIVED -> deliverEverything();
        default -> {}
      }
      then(first, ending.name(), () -> first.end(ending));
      switch (ending) {
        case CLOSE_BEFORE_A_STALLED_READER,
            CLOSE_BEFORE_A_LATE_READER,
            CLOSE_BEFORE_A_READER_THAT_STARTED_PAUSED ->
            last = CompletableFuture.allOf(last, first.closed);
        case CLOSE_BEFORE_A_DYING_READER -> then(second, "resets", () -> second.end(Ending.RESET));
        case CLOSE_BEFORE_A_HESITANT_READER -> {}
        case CLOSE_ON_BOTH_SIDES -> then(second, "closes", () -> second.end(ending));
        case CLOSE_BEFORE_A_PAUSED_READER -> {
          for (int i = random.nextInt(6); i > 0; i--) {
            then(second, "resumes and pauses", second::resumeBriefly);
          }
        }
        default -> IntStream.range(0, random.nextInt(8)).forEach(i -> anyStep(second));
      }
    }

    private void deliverEverything() {
      then(first, "flushes", () -> first.perform(Step.FLUSH, 0));
      then(second, "resumes for good", second::resumeForGood);
      last = last.thenCompose(done -> second.whenReceived(first.written));
    }

    /** A close delivers the last bytes, or tells both sides that it could not. */
    private void checkEnding() {
      String story = "over %s after %s".formatted(protocol, history);
      switch (ending) {
        case CLOSE_BEFORE_A_STALLED_READER, CLOSE_BEFORE_A_DYING_READER ->
            assertThat(first.closed.join()).as("the sender's error " + story).isNotNull();
        case RESET -> assertThat(second.closed.join()).as("the error " + story).isNotNull();
        case CLOSE_ON_BOTH_SIDES -> {}
        default -> {
          // On a busy machine, the two seconds of a close may pass before the reader has run.
          if (first.closingNanos < TimeUnit.SECONDS.toNanos(2)) {
            seen.add("closed in time");
            assertThat(second.received).as("numbers read " + story).isEqualTo(first.written);
          }
        }
      }
    }

    /** Some steps wait for a few milliseconds, so that the network can move in between. */
    private void then(Side side, String description, Runnable action) {
      int delayMillis = random.nextBoolean() ? 0 : random.nextInt(5);
      history.add(side.name + " " + description);
      last =
          last.thenRunAsync(
              action,
              task ->
                  side.connection.executor().schedule(task, delayMillis, TimeUnit.MILLISECONDS));
    }

    private void check(Side reader, Side writer) {
      String story = "%s reads over %s after %s".formatted(reader.name, protocol, history);
      assertThat(reader.violations).as(story).isEmpty();
      assertThat(reader.received).as(story).isLessThanOrEqualTo(writer.written);
      if (!reader.hasLeft) {
        seen.add(protocol + (reader.closed.join() == null ? " complete" : " error"));
        if (reader.closed.join() == null) {
          assertThat(reader.received).as(story).isEqualTo(writer.written);
        }
      }
    }
  }

  /** One side of a connection. Confined to that connection's thread until it has ended. */
  private final class Side implements ConnectionHandler {
    final String name;
    final CompletableFuture<Void> opened = new CompletableFuture<>();
    final CompletableFuture<IOException> closed = new CompletableFuture<>();
    final Queue<String> violations = new ConcurrentLinkedQueue<>();
    volatile Connection connection;

    // Both count numbers of eight bytes.
    volatile long written;
    volatile long received;

    /** Whether this side has ended the connection itself, and so expects no further bytes. */
    volatile boolean hasLeft;

    /** How long it took from then until the end was reported. */
    volatile long closingNanos;

    boolean startsPaused;
    boolean hesitates;

    private final Random random;
    private final CompletableFuture<Void> complete = new CompletableFuture<>();
    private volatile long awaited = -1;
    private long leftAtNanos;
    private boolean isPaused;
    private boolean pausesWhileReading;
    private ByteBuffer target;

    Side(String name, long seed) {
      this.name = name;
      this.random = new Random(seed);
    }

    ConnectionHandler on(Connection own) {
      connection = own;
      if (startsPaused) {
        own.executor().execute(this::stall);
      }
      return this;
    }

    void perform(Step step, int words) {
      switch (step) {
        case WRITE -> connection.write(next(words).array(), 0, words * Long.BYTES);
        case SEND -> {
          // A buffer that is released too early shows as wrong numbers at the other side.
          ByteBuffer bytes = next(words);
          int cut = random.nextInt(bytes.limit());
          connection.send(
              () -> Arrays.fill(bytes.array(), (byte) -1),
              bytes.slice(0, cut),
              bytes.slice(cut, bytes.limit() - cut));
        }
        case FLUSH -> connection.flush();
        case PAUSE -> stall();
        case RESUME -> {
          isPaused = false;
          connection.resumeReading();
        }
        case PAUSE_WHILE_READING -> pausesWhileReading = true;
      }
    }

    private ByteBuffer next(int words) {
      ByteBuffer bytes = ByteBuffer.allocate(words * Long.BYTES);
      long start = written;
      for (int i = 0; i < words; i++) {
        bytes.putLong(start + i);
      }
      written = start + (connection.isOpen() ? words : 0);
      return bytes.flip();
    }

    void stall() {
      isPaused = true;
      connection.pauseReading();
    }

    void resumeBriefly() {
      pausesWhileReading = true;
      perform(Step.RESUME, 0);
    }

    void resumeForGood() {
      pausesWhileReading = false;
      perform(Step.RESUME, 0);
    }

    void end(Ending ending) {
      hasLeft = true;
      leftAtNanos = System.nanoTime();
      if (ending == Ending.RESET) {
        connection.reset();
      } else {
        connection.close();
      }
    }

    CompletableFuture<Void> whenReceived(long words) {
      awaited = words;
      return received == words ? CompletableFuture.completedFuture(null) : complete;
    }

    @Override
    public void onOpen() {
      opened.complete(null);
    }

    @Override
    public ByteBuffer readTarget() {
      return target;
    }

    @Override
    public void onRead(ByteBuffer bytes) {
      if (isPaused || hasLeft) {
        violations.add("bytes were presented after a pause or a close");
      }
      // The last few bytes stay unconsumed when the reader pauses.
      int keep = pausesWhileReading ? Math.min(bytes.remaining(), random.nextInt(64)) : 0;
      if (target != null) {
        seen.add(target.position() > 0 ? "read into its own buffer" : "");
        while (target.hasRemaining() && bytes.hasRemaining()) {
          target.put(bytes.get());
        }
        if (!target.hasRemaining()) {
          accept(target.getLong(0));
          target = null;
        }
      }
      while (bytes.remaining() >= Long.BYTES + keep) {
        accept(bytes.getLong());
        if (hesitates) {
          connection.pauseReading();
          connection.resumeReading();
          return;
        }
      }
      if (pausesWhileReading) {
        seen.add(bytes.hasRemaining() ? "left bytes" : "");
        pausesWhileReading = false;
        stall();
      } else if (target == null && !bytes.hasRemaining() && random.nextBoolean()) {
        target = ByteBuffer.allocate(Long.BYTES);
      }
    }

    private void accept(long number) {
      long expected = received;
      if (number != expected && violations.isEmpty()) {
        violations.add("received " + number + " instead of " + expected);
      }
      received = expected + 1;
      if (received == awaited) {
        complete.complete(null);
      }
    }

    @Override
    public void onClosed(IOException cause) {
      closingNanos = System.nanoTime() - leftAtNanos;
      opened.completeExceptionally(new AssertionError("ended before it was open", cause));
      if (!closed.complete(cause)) {
        violations.add("onClosed was called twice");
      }
    }
  }
}
