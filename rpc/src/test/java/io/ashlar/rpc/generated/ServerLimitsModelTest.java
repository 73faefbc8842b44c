package io.ashlar.rpc.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.buffer.UnreadBytes;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.Frames;
import io.ashlar.rpc.Internals;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Traced;
import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/**
 * Clients misbehave in random ways against a server with random limits, in virtual time. The server
 * must keep its limits on connections, calls, streams and memory. Its memory is measured on the
 * heap, because its own count cannot show what it has forgotten to count. Afterwards, it must have
 * ended the stalled connections and released everything.
 */
@Tag("long")
@Tag("generated")
class ServerLimitsModelTest {
  private static final int BUDGET = 4 << 20;
  private static final int MAX_MESSAGE = 1 << 20;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

  /** What a connection may hold beyond the budget: its objects and a few small buffers. */
  private static final int CONNECTION_BYTES = 48 << 10;

  private static final byte[] NONE = {};

  interface Store {
    int put(byte[] value);

    byte[] get();

    /** Fails with a reason that repeats the argument. */
    int find(byte[] id);

    CompletableFuture<Integer> await(byte[] value);

    CloseableIterator<byte[]> download();

    CompletableFuture<Void> upload(CloseableIterator<byte[]> chunks);
  }

  private enum Attack {
    /** The connection is accepted, but its TLS handshake does not end. */
    NO_HANDSHAKE,
    NO_PREFACE,
    FORGED_REQUESTS,
    UNFINISHED_REQUESTS,
    OVERSIZED_REQUESTS,
    UNFINISHED_FRAME,
    LARGE_FRAME_AND_ONE_BYTE,
    LARGE_METADATA,
    UNKNOWN_METHODS,
    UNREAD_RESPONSES,
    UNREAD_FAILURES,
    UNREAD_PONGS,
    UNREAD_DOWNLOADS,
    UNCONSUMED_UPLOADS,
    WAITING_CALLS,
    /** Each call is cancelled while it waits for a thread. */
    RAPID_RESETS
  }

  private final Simulation simulation = Simulation.builder(1).maxEvents(Long.MAX_VALUE).build();
  private final FuzzMain.LocalTransport transport =
      new FuzzMain.LocalTransport(simulation.executor());
  private final List<Runnable> waitingForAThread = new ArrayList<>();
  private final Handler handler = new Handler();
  private SeededRandom random;
  private boolean hasThreads = true;

  private record RecordingSpan(Throwable failure) implements Executor {
    @Override
    public void execute(Runnable task) {
      task.run();
    }
  }

  private static final class Handler implements Store {
    int waiting;
    int streams;
    int largestArgument;

    @Override
    public int put(byte[] value) {
      largestArgument = Math.max(largestArgument, value.length);
      return value.length;
    }

    @Override
    public byte[] get() {
      return new byte[200_000];
    }

    @Override
    public int find(byte[] id) {
      RpcException failure =
          new RpcException(StatusCode.NOT_FOUND, "no item " + "x".repeat(id.length));
      // Like the span of a tracer, this one keeps the exception.
      ((Traced) RpcServer.currentCall()).setSpan(new RecordingSpan(failure), false);
      throw failure;
    }

    @Override
    public CompletableFuture<Integer> await(byte[] value) {
      waiting++;
      RpcServer.currentCall().onCancel(() -> waiting--);
      return new CompletableFuture<>();
    }

    @Override
    public CloseableIterator<byte[]> download() {
      streams++;
      return CloseableIterator.of(Stream.generate(() -> new byte[60_000]).onClose(() -> streams--));
    }

    @Override
    public CompletableFuture<Void> upload(CloseableIterator<byte[]> chunks) {
      streams++;
      RpcServer.currentCall().onCancel(() -> streams--);
      return new CompletableFuture<>();
    }
  }

  @Seeds(value = 2, longTier = 1)
  void serverKeepsItsLimitsAndRecovers(SeededRandom seeded) {
    random = seeded;
    int maxConnections = 100 + random.nextInt(50);
    int maxCalls = random.nextBoolean() ? 5 + random.nextInt(20) : 1_000;
    int maxStreams = random.nextBoolean() ? 2 + random.nextInt(20) : 1_000;
    RpcServer server =
        RpcServer.builder()
            .transport(transport)
            .ticker(simulation.ticker())
            .executor(task -> {
              if (hasThreads) {
                simulation.executor().execute(task);
              } else {
                waitingForAThread.add(task);
              }
            })
            .maxBufferedBytes(BUDGET)
            .maxMessageBytes(MAX_MESSAGE)
            .maxConnections(maxConnections)
            .maxCalls(maxCalls)
            .maxStreams(maxStreams)
            .requestTimeout(REQUEST_TIMEOUT)
            .authenticator(call ->
                "Bearer valid".equals(call.metadata().get("authorization")) ? () -> "ada" : null)
            .service(Store.class, handler)
            .build();
    List<Attack> attacks = new ArrayList<>(List.of(Attack.values()));
    Collections.shuffle(attacks, new Random(random.nextLong()));

    for (Attack attack : attacks) {
      for (int count : List.of(1, maxConnections + 10)) {
        String story = attack + " on " + count + " connections";
        byte[] bytes = framesOf(attack, count == 1 ? 10 : 1).toBytes();
        long heapBefore = liveHeapBytes();
        hasThreads = attack != Attack.RAPID_RESETS;
        List<Client> clients =
            Stream.generate(() -> new Client(attack, bytes)).limit(count).toList();
        long open = clients.stream().filter(client -> client.isOpen).count();

        assertThat(open).as("connections: " + story).isLessThanOrEqualTo(maxConnections);
        assertThat(handler.waiting).as("calls: " + story).isLessThanOrEqualTo(count * maxCalls);
        assertThat(handler.streams).as("streams: " + story).isLessThanOrEqualTo(count * maxStreams);
        assertThat(waitingForAThread.size())
            .as("tasks: " + story)
            .isLessThanOrEqualTo(count * maxCalls);
        assertThat(handler.largestArgument).as("message: " + story).isLessThan(MAX_MESSAGE);
        long unsent = clients.stream().filter(Client::isOpen).mapToLong(Client::unsentBytes).sum();
        assertThat(liveHeapBytes() - heapBefore + unsent)
            .as("memory: " + story)
            .isLessThan((count == 1 ? BUDGET : 2L * BUDGET) + open * CONNECTION_BYTES);
        hasThreads = true;
        if (count == 1 && attack != Attack.RAPID_RESETS) {
          assertThat(isServed()).as("a bystander is served during " + story).isTrue();
        }
        waitingForAThread.forEach(simulation.executor()::execute);
        waitingForAThread.clear();

        checkTimeouts(server, attack, clients, story);
        clients.forEach(Client::reset);
        simulation.runFor(Duration.ofSeconds(1));
        assertThat(Internals.engine(server).handlers().budget().usedBytes())
            .as("after " + story)
            .isZero();
        assertThat(handler.waiting + handler.streams).as("handlers after " + story).isZero();
        assertThat(isServed()).as("a bystander is served after " + story).isTrue();
        simulation.runFor(Duration.ofMinutes(2));
        Reference.reachabilityFence(bytes); // It was part of the heap before the attack.
      }
    }
  }

  private void checkTimeouts(RpcServer server, Attack attack, List<Client> clients, String story) {
    switch (attack) {
      case NO_PREFACE, UNFINISHED_FRAME, LARGE_FRAME_AND_ONE_BYTE, UNREAD_RESPONSES -> {
        simulation.runFor(Duration.ofSeconds(70));
        assertThat(clients)
            .as("stalled clients: " + story)
            .noneMatch(client ->
                client.isOpen && (attack != Attack.UNREAD_RESPONSES || !client.isWritable()));
      }
      case UNFINISHED_REQUESTS -> {
        simulation.runFor(REQUEST_TIMEOUT.plusSeconds(1));
        assertThat(Internals.engine(server).handlers().budget().usedBytes())
            .as("expired: " + story)
            .isZero();
      }
      default -> {}
    }
  }

  private boolean isServed() {
    handler.largestArgument = 0;
    Frames frames = request(new Frames(Store.class), "put", "valid", 100_000);
    Client bystander = new Client(Attack.WAITING_CALLS, frames.toBytes());
    bystander.reset();
    simulation.runFor(Duration.ofMillis(1));
    return handler.largestArgument == 100_000;
  }

  /** Returns what each connection sends. Few connections send more, to exceed the budget too. */
  private Frames framesOf(Attack attack, int factor) {
    Frames out = new Frames(Store.class);
    int size = 1 << (12 + random.nextInt(8));
    int many = factor * Math.max(2, 600_000 / size);
    return switch (attack) {
      case NO_HANDSHAKE, NO_PREFACE -> out;
      case FORGED_REQUESTS -> out.repeat(many, each -> request(each, "put", "forged", size));
      case UNFINISHED_REQUESTS ->
          out.repeat(
              3,
              each ->
                  each.request("put", "valid", NONE, MAX_MESSAGE - 100)
                      .repeat(
                          factor,
                          more ->
                              more.frame(
                                  FrameLayout.DATA, FrameLayout.MORE, new byte[Frames.FRAGMENT])));
      case OVERSIZED_REQUESTS -> request(out, "put", "valid", MAX_MESSAGE + 1);
      case UNFINISHED_FRAME ->
          out.frame(99, FrameLayout.IGNORABLE, new byte[random.nextBoolean() ? 60_000 : 130_000])
              .dropLast(1);
      case LARGE_FRAME_AND_ONE_BYTE ->
          out.frame(99, FrameLayout.IGNORABLE, new byte[130_000])
              .frame(99, FrameLayout.IGNORABLE)
              .dropLast(FrameLayout.HEADER_SIZE - 1);
      case LARGE_METADATA -> out.request("put", "x".repeat(30_000), NONE, 0);
      case UNKNOWN_METHODS ->
          out.repeat(
              400 * factor, each -> each.unknownMethod("x".repeat(factor == 1 ? 300 : 3_000)));
      case UNREAD_RESPONSES ->
          out.repeat(5 * factor, each -> each.request("get", "valid", NONE, 0));
      case UNREAD_FAILURES ->
          out.request("download", "valid", NONE, 0)
              .frame(FrameLayout.CREDIT, 0, varint(1 << 20))
              .repeat(many, each -> request(each, "find", "valid", factor == 1 ? 300_000 : size));
      case UNREAD_PONGS ->
          out.repeat(900 * factor, each -> each.frame(FrameLayout.PING, 0, new byte[8]));
      case UNREAD_DOWNLOADS ->
          out.repeat(
              20 * factor,
              each ->
                  each.request("download", "valid", NONE, 0)
                      .frame(FrameLayout.CREDIT, 0, varint(1 << 20)));
      case UNCONSUMED_UPLOADS ->
          out.repeat(
              30 * factor,
              each ->
                  each.request("upload", "valid", NONE, 0)
                      .repeat(
                          random.nextInt(60) == 0 ? 20 * factor : 1,
                          more -> more.frame(FrameLayout.MESSAGES, 0, new byte[16 << 10])));
      case WAITING_CALLS ->
          out.repeat(120 * factor, each -> request(each, "await", "valid", random.nextInt(8_000)));
      case RAPID_RESETS ->
          out.repeat(
              120 * factor,
              each -> request(each, "put", "valid", 8_000).frame(FrameLayout.CANCEL, 0));
    };
  }

  private static byte[] varint(long number) {
    ByteOutput out = new ByteOutput(16);
    out.writeVarint(number);
    return out.toByteArray();
  }

  private static Frames request(Frames out, String method, String token, int size) {
    ByteOutput arguments = new ByteOutput(size + 16);
    arguments.writeArray(new byte[size]);
    return out.request(method, token, arguments.toByteArray());
  }

  private static long liveHeapBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  /** A connection whose client sends what the server takes, and never reads. */
  private final class Client implements Connection {
    private static final int HIGH_WATER_MARK = 64 << 10;

    private final UnreadBytes unread = new UnreadBytes();
    private ConnectionHandler server;
    private boolean isOpen = true;
    private boolean isPaused;
    private long unsentBytes;

    Client(Attack attack, byte[] bytes) {
      server = transport.handlers.create(this);
      if (attack != Attack.NO_HANDSHAKE) {
        server.onOpen();
      }
      int end = attack == Attack.NO_HANDSHAKE ? 0 : attack == Attack.NO_PREFACE ? 3 : bytes.length;
      for (int from = 0, length; from < end && isOpen && !isPaused; from += length) {
        length = Math.min(from == 0 ? 600 : 1 + random.nextInt(1 << 16), end - from);
        unread.read(ByteBuffer.wrap(bytes, from, length).slice(), server::onRead);
        if (isOpen) {
          server.onReadComplete();
        }
        simulation.runFor(Duration.ofNanos(1));
      }
      simulation.runFor(Duration.ofNanos(1));
    }

    @Override
    public ScheduledExecutorService executor() {
      return simulation.executor();
    }

    @Override
    public InetSocketAddress remoteAddress() {
      return InetSocketAddress.createUnresolved("client", 1);
    }

    @Override
    public boolean isOpen() {
      return isOpen;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      unsentBytes += length;
    }

    @Override
    public void send(Runnable release, ByteBuffer... buffers) {
      unsentBytes += Stream.of(buffers).mapToLong(ByteBuffer::remaining).sum();
      release.run();
    }

    @Override
    public void flush() {}

    @Override
    public boolean isWritable() {
      return isOpen && unsentBytes < HIGH_WATER_MARK;
    }

    @Override
    public long unsentBytes() {
      return unsentBytes;
    }

    @Override
    public void pauseReading() {
      isPaused = true;
    }

    @Override
    public void resumeReading() {
      isPaused = false;
    }

    @Override
    public void close() {
      reset();
    }

    @Override
    public void reset() {
      if (isOpen) {
        isOpen = false;
        executor()
            .execute(() -> {
              unread.clear();
              server.onClosed(new IOException("reset"));
              server = null; // as a transport forgets it
            });
      }
    }
  }
}
