package io.ashlar.rpc.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.Internals;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcName;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.stream.ReceiveWindows;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.simulation.FaultKind;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import io.ashlar.testkit.simulation.SimulationCheck;
import io.ashlar.testkit.simulation.Swarm;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;

/**
 * Streams in both directions under network faults, with consumers that are fast, slow or stalled.
 * Whenever a source is asked for a message, these must hold:
 *
 * <ul>
 *   <li>its unconsumed bytes are less than the largest window, and less than the smallest one while
 *       its consumer has not asked for anything;
 *   <li>the unconsumed bytes of all streams of a direction fit the budget of their connection.
 * </ul>
 *
 * Messages arrive in order, each stream ends once, a broken one reports their number, and each
 * source is closed. Sources may fail, consumers may leave, and the client has another version of
 * the messages. In some runs the only fault is that the server drains, which must break no stream.
 */
@Tag("long")
@Tag("generated")
class StreamSimulationTest {
  private static final int STREAMS = 12;
  private static final Duration IDLE = Duration.ofSeconds(8);

  @RpcName("pipes")
  interface Pipes {
    CloseableIterator<Piece> download(int id);

    CompletableFuture<Void> upload(int id, CloseableIterator<Piece> pieces);
  }

  @SuppressWarnings("ArrayRecordComponent")
  record Piece(int number, int negated, byte[] bytes) {}

  /** The client's version. Matching fields by position would swap the numbers. */
  @RpcName("pipes")
  interface ClientPipes {
    CloseableIterator<ClientPiece> download(int id);

    CompletableFuture<Void> upload(int id, CloseableIterator<ClientPiece> pieces);
  }

  @SuppressWarnings("ArrayRecordComponent")
  record ClientPiece(int negated, int number, byte[] bytes) {}

  private record Mapped<A, B>(CloseableIterator<A> source, Function<A, B> mapper)
      implements CloseableIterator<B> {
    @Override
    public boolean hasNext() {
      return source.hasNext();
    }

    @Override
    public B next() {
      return mapper.apply(source.next());
    }

    @Override
    public void close() {
      source.close();
    }
  }

  @Seeds(1)
  void creditsBoundTheBuffersUnderFaults(long seed) {
    System.out.println(
        SimulationCheck.of(simulation -> new World(simulation).run())
            .demanding(
                "complete",
                "DEADLINE_EXCEEDED",
                "UNAVAILABLE",
                "large window",
                "left",
                "source failed",
                "drained")
            .sweep(seed, Tier.select(12, 80, 3_000)));
  }

  private static final class World implements Pipes {
    private final Simulation simulation;
    private final SeededRandom random;
    private final List<Pipe> pipes = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();

    private final boolean drains;
    private RpcServer server;

    World(Simulation simulation) {
      this.simulation = simulation;
      this.random = simulation.random("streams");
      this.drains = random.nextInt(3) == 0;
    }

    void run() {
      simulation.addNode(
          "server",
          node ->
              server =
                  RpcServer.builder()
                      .drainTime(Duration.ofHours(1))
                      .transport(SimulatedTransport.of(node))
                      .listenAddress(InetSocketAddress.createUnresolved("server", 1))
                      .ticker(node.clock().ticker())
                      .executor(node.executor())
                      .service(Pipes.class, this)
                      .build());
      simulation.addNode("client", this::startClient);
      Set<FaultKind> kinds =
          EnumSet.of(
              FaultKind.LOSS,
              FaultKind.SLOW_LINK,
              FaultKind.LINK_PAUSE,
              FaultKind.CONNECTION_RESET,
              FaultKind.HALF_OPEN);
      if (drains) {
        simulation.runFor(Duration.ofSeconds(2));
        simulation.node("server").executor().execute(server::close);
      } else {
        simulation
            .faults()
            .unleash(Swarm.draw(simulation.random("swarm"), kinds), Duration.ofSeconds(60));
      }
      simulation.runFor(Duration.ofSeconds(60));
      simulation.faults().cease();
      simulation.runFor(Duration.ofMinutes(5));

      for (Pipe pipe : pipes) {
        if (pipe.received != null) {
          pipe.node().executor().execute(pipe::drain);
        }
      }
      simulation.runFor(Duration.ofSeconds(1));
      assertThat(violations).isEmpty();
      assertThat(pipes).allMatch(pipe -> pipe.closes == (pipe.opened ? 1 : 0), "closed once");
      assertThat(pipes)
          .allMatch(pipe -> pipe.ends == (pipe.received == null ? 0 : 1), "ended once");
      assertThat(Internals.engine(server).handlers().budget().usedBytes()).isZero();
      if (drains) {
        assertThat(pipes).filteredOn(Pipe::isHealthy).allMatch(pipe -> pipe.isComplete, "complete");
        simulation.reached("drained");
      }
    }

    private void startClient(SimulatedNode node) {
      RpcClient client =
          RpcClient.builder()
              .transport(SimulatedTransport.of(node))
              .address("server", 1)
              .ticker(node.clock().ticker())
              .random(node.random())
              .executor(node.executor())
              .streamIdleTimeout(IDLE)
              .build();
      for (int i = 0; i < STREAMS; i++) {
        int id = i;
        Pipe pipe = new Pipe(random.nextBoolean());
        pipes.add(pipe);
        ClientPipes remote = client.service(ClientPipes.class);
        Runnable start = pipe.isUpload ? () -> upload(remote, id) : () -> download(remote, id);
        node.executor()
            .schedule(start, random.nextInt(drains ? 1_500 : 10_000), TimeUnit.MILLISECONDS);
      }
    }

    private void upload(ClientPipes remote, int id) {
      Pipe pipe = pipes.get(id);
      CompletableFuture<Void> result =
          remote.upload(
              id,
              new Mapped<>(
                  pipe.open(), piece -> new ClientPiece(piece.negated, piece.number, piece.bytes)));
      result.thenRun(() ->
          check(pipe.isComplete || pipe.hasLeft, "an upload succeeds only after its handler"));
      if (pipe.isCancelled) {
        Runnable cancel = () -> result.cancel(true);
        simulation
            .node("client")
            .executor()
            .schedule(cancel, random.nextInt(1 << random.nextInt(12)), TimeUnit.MILLISECONDS);
      }
    }

    private void download(ClientPipes remote, int id) {
      pipes
          .get(id)
          .consume(
              new Mapped<>(
                  remote.download(id),
                  piece -> new Piece(piece.number, piece.negated, piece.bytes)));
    }

    @Override
    public CloseableIterator<Piece> download(int id) {
      return pipes.get(id).open();
    }

    @Override
    public CompletableFuture<Void> upload(int id, CloseableIterator<Piece> pieces) {
      pipes.get(id).consume(pieces);
      return pipes.get(id).end;
    }

    /** The library would turn a failed assertion into the failure of a stream. */
    private void check(boolean holds, String rule) {
      if (!holds) {
        violations.add(rule);
      }
    }

    /** The source and the consumer of one stream. */
    private final class Pipe implements CloseableIterator<Piece> {
      final boolean isUpload;
      final CompletableFuture<Void> end = new CompletableFuture<>();
      final int length = random.nextInt(random.nextBoolean() ? 5 : 120);
      final int failsAt = random.nextInt(6) == 0 ? random.nextInt(length + 1) : -1;
      final int leavesAt = random.nextInt(6) == 0 ? random.nextInt(length + 1) : -1;
      final boolean isCancelled = random.nextInt(4) == 0;
      final int maxSize = random.nextBoolean() ? 2_000 : 80_000;
      final int stallsAfter =
          random.nextInt(3) == 0 ? random.nextInt(2) * random.nextInt(60) : Integer.MAX_VALUE;
      final int pauseMillis = random.nextBoolean() ? 0 : random.nextInt(1_000);
      CloseableIterator<Piece> received;
      boolean opened;
      boolean isComplete;
      boolean hasLeft;
      boolean hasAsked;
      int produced;
      int consumed;
      long buffered;
      int closes;
      int ends;

      Pipe(boolean isUpload) {
        this.isUpload = isUpload;
      }

      SimulatedNode node() {
        return simulation.node(isUpload ? "server" : "client");
      }

      /** Returns whether neither side gives the stream a reason to fail. */
      boolean isHealthy() {
        return failsAt < 0 && leavesAt < 0 && stallsAfter > length && !(isUpload && isCancelled);
      }

      Pipe open() {
        check(!opened, "a stream is never retried");
        opened = true;
        return this;
      }

      @Override
      public boolean hasNext() {
        check(closes == 0, "a closed source is not used");
        if (produced == failsAt) {
          simulation.reached("source failed");
          throw new RpcException(StatusCode.DATA_LOSS, "the source has failed");
        }
        return produced < length;
      }

      /** A consumer may hold the beginning of one message in addition to its window. */
      @Override
      public Piece next() {
        check(
            buffered < (hasAsked ? ReceiveWindows.MAX + maxSize : ReceiveWindows.MIN),
            "window of a stream");
        long total =
            pipes.stream()
                .filter(pipe -> pipe.isUpload == isUpload && pipe.closes == 0)
                .mapToLong(pipe -> pipe.buffered - ReceiveWindows.MIN - 2L * pipe.maxSize)
                .filter(bytes -> bytes > 0)
                .sum();
        check(total <= ReceiveWindows.BUDGET, "budget of a connection");
        if (buffered > ReceiveWindows.MAX / 4) {
          simulation.reached("large window");
        }
        Piece piece = new Piece(produced, -produced++, new byte[random.nextInt(maxSize)]);
        buffered += piece.bytes.length;
        return piece;
      }

      @Override
      public void close() {
        closes++;
      }

      void consume(CloseableIterator<Piece> pieces) {
        received = pieces;
        pollAfter(pauseMillis);
      }

      private void pollAfter(int millis) {
        if (consumed < stallsAfter && ends == 0) {
          node()
              .executor()
              .schedule(() -> pollAfter(poll() ? pauseMillis : 100), millis, TimeUnit.MILLISECONDS);
        }
      }

      void drain() {
        while (poll()) {
          simulation.reached("message after the end");
        }
      }

      /** A simulation has one thread, in which an iterator throws instead of waiting. */
      private boolean poll() {
        hasAsked = true;
        if (ends == 0 && consumed == leavesAt) {
          simulation.reached("left");
          hasLeft = true;
          ends++;
          received.close();
          end.complete(null);
        }
        try {
          if (ends == 0 && received.hasNext()) {
            Piece piece = received.next();
            check(piece.number == consumed++, "order");
            buffered -= piece.bytes.length;
            return true;
          } else if (ends == 0) {
            onComplete();
          }
        } catch (RpcException failure) {
          onError(failure);
        } catch (IllegalStateException wouldBlock) {
          simulation.reached("waiting consumer");
        }
        return false;
      }

      private void onError(RpcException failure) {
        ends++;
        check(failure.messagesReceived() == consumed, "number of messages");
        check(!failure.getMessage().contains("credit"), failure.getMessage());
        simulation.reached(failure.code().name());
        end.completeExceptionally(new RpcException(StatusCode.ABORTED, "incomplete"));
      }

      private void onComplete() {
        ends++;
        check(consumed == length && failsAt < 0, "completeness");
        isComplete = true;
        simulation.reached("complete");
        end.complete(null);
      }
    }
  }
}
