package io.ashlar.rpc;

import static io.ashlar.rpc.SimulatedCluster.PORT;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.Transport;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.rpc.wire.Preface;
import io.ashlar.rpc.wire.StatusCodes;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Connections that are idle, old or broken, in virtual time. */
class KeepAliveTest {
  private final SimulatedCluster cluster = new SimulatedCluster();
  private final Simulation simulation = cluster.simulation;
  private final List<Duration> ends = new ArrayList<>();

  /** A firewall between the two sides forgets the idle connection, and sends no reset. */
  @Test
  void firstCallAfterALongIdlePeriodSucceeds() {
    cluster.startServer("a");
    cluster.startClient(options -> options);
    simulation.runFor(Duration.ofSeconds(1));
    cluster.publish("a");
    cluster.callFor(Duration.ofSeconds(1), false);
    simulation.node("a").crash(CrashKind.POWER_LOSS);
    simulation.node("a").restart();
    simulation.runFor(Duration.ofHours(8));
    cluster.calls.clear();

    cluster.callFor(Duration.ofMillis(10), false);

    assertThat(cluster.calls).hasSize(1).allSatisfy(call -> assertThat(call).isCompleted());
  }

  /** So the first call after a quiet time need not spend its deadline on a check. */
  @Test
  void deadConnectionIsReplacedWhileNoCallIsMade() {
    cluster.startServer("a");
    cluster.startClient(options -> options.keepAlive(Duration.ofSeconds(1)));
    simulation.runFor(Duration.ofSeconds(1));
    cluster.publish("a");
    cluster.callFor(Duration.ofMillis(10), false);
    simulation.runFor(Duration.ofSeconds(10));
    assertThat(cluster.connects).hasSize(1);

    simulation.node("a").crash(CrashKind.POWER_LOSS);
    simulation.node("a").restart();
    simulation.runFor(Duration.ofSeconds(10));

    assertThat(cluster.connects).hasSize(2);
  }

  @Test
  void oldConnectionsAreReplacedWithoutFailedCalls() {
    cluster.startThree(
        options -> options.maxAge(Duration.ofSeconds(10)).keepAlive(Duration.ofMillis(200)));

    cluster.callFor(Duration.ofSeconds(60), false);

    assertThat(cluster.calls).allSatisfy(call -> assertThat(call).isCompleted());
    assertThat(cluster.connects).hasSizeBetween(15, 25);
    assertThat(cluster.connects.subList(3, 6)).as("not all at a time").doesNotHaveDuplicates();
  }

  /** An interface that the servers do not have. */
  interface Catalog {
    CompletableFuture<Integer> size();
  }

  private void callMissingMethodFor(Duration time) {
    Catalog catalog = cluster.client.service(Catalog.class);
    for (int second = 0; second < time.toSeconds(); second++) {
      cluster.clientNode.executor().execute(catalog::size);
      simulation.runFor(Duration.ofSeconds(1));
    }
  }

  @Test
  void connectionWithOnlyUnimplementedRepliesIsReplacedOncePerKeepAlive() {
    cluster.startThree(options -> options);

    callMissingMethodFor(Duration.ofSeconds(13));
    assertThat(cluster.connects).hasSize(3);
    callMissingMethodFor(Duration.ofSeconds(20));

    assertThat(cluster.connects).hasSize(9);
  }

  @Test
  void oneMissingMethodCostsNoConnection() {
    cluster.startThree(options -> options);
    callMissingMethodFor(Duration.ofSeconds(3));
    cluster.callFor(Duration.ofSeconds(1), false);

    callMissingMethodFor(Duration.ofSeconds(60));

    assertThat(cluster.connects).hasSize(3);
  }

  /** One side of a connection without the client's code. Notes when the connection ends. */
  private class RawHandler implements ConnectionHandler {
    @Override
    public void onRead(ByteBuffer bytes) {}

    @Override
    public void onClosed(IOException cause) {
      ends.add(simulation.elapsed());
    }
  }

  private void connect(String server, HandlerFactory handlers) {
    simulation.addNode(
        "raw",
        node ->
            SimulatedTransport.of(node)
                .connect(InetSocketAddress.createUnresolved(server, PORT), handlers));
  }

  @Test
  void silentConnectionEndsAfterFiveSeconds() {
    cluster.startServer("a");
    connect("a", connection -> new RawHandler());

    simulation.runFor(Duration.ofSeconds(10));

    assertThat(ends).hasSize(1);
    assertThat(ends.get(0)).isBetween(Duration.ofSeconds(5), Duration.ofMillis(5_500));
  }

  interface Archive {
    String page();
  }

  /** Returns the beginning of a connection, with the only method. */
  private static ByteOutput handshake(String method) {
    ByteOutput frames = new ByteOutput(100);
    byte[] preface = Preface.of(1 << 22, 10).encode();
    frames.writeBytes(preface, 0, preface.length);
    frames.writeInt((2 + method.length()) << 8 | FrameLayout.METHOD);
    frames.writeBytes(new byte[7], 0, 7);
    frames.writeText(method);
    return frames;
  }

  /** Returns a call without arguments that may take four minutes. */
  private static ByteOutput request(int stream) {
    ByteOutput frame = new ByteOutput(15);
    frame.writeInt(5 << 8 | FrameLayout.REQUEST);
    frame.writeByte(0);
    frame.writeByte(1);
    frame.writeInt(stream);
    frame.writeByte(0);
    frame.writeInt(0xFFFFFF7F);
    return frame;
  }

  /** A suspended process keeps its connections, and with them the memory of its servers. */
  @Test
  void clientThatReadsNoResponsesIsDisconnected() {
    AtomicReference<RpcServer> archive = new AtomicReference<>();
    simulation.addNode(
        "archive",
        node ->
            archive.set(
                RpcServer.builder()
                    .transport(SimulatedTransport.of(node))
                    .listenAddress(InetSocketAddress.createUnresolved("archive", PORT))
                    .ticker(node.clock().ticker())
                    .nonBlocking()
                    .service(Archive.class, () -> "a".repeat(1_000_000))
                    .build()));
    connect(
        "archive",
        connection ->
            new RawHandler() {
              @Override
              public void onOpen() {
                connection.pauseReading();
                send(handshake(Archive.class.getName() + "/page"));
                for (int i = 1; i <= 5; i++) {
                  ByteOutput request = request(i);
                  connection.executor().schedule(() -> send(request), i, TimeUnit.SECONDS);
                }
              }

              private void send(ByteOutput bytes) {
                connection.write(bytes.array(), 0, bytes.size());
                connection.flush();
              }
            });

    simulation.runFor(Duration.ofSeconds(60));
    assertThat(archive.get().engine().connections()).hasSize(1);
    simulation.runFor(Duration.ofSeconds(10));

    assertThat(archive.get().engine().connections()).isEmpty();
  }

  /** What a broken server sends before it ends each connection. */
  enum BrokenServer {
    PREFACE,
    PREFACE_AND_ERROR,
    OTHER_PROTOCOL;

    byte[] response() {
      ByteOutput bytes = new ByteOutput(100);
      byte[] preface = Preface.of(1 << 20, 10).encode();
      if (this == OTHER_PROTOCOL) {
        bytes.writeText("HTTP/1.1 400 Bad Request");
      } else {
        bytes.writeBytes(preface, 0, preface.length);
      }
      if (this == PREFACE_AND_ERROR) {
        bytes.writeInt(6 << 8 | FrameLayout.GOAWAY);
        bytes.writeBytes(new byte[6], 0, 6);
        bytes.writeInt(0);
        bytes.writeByte(StatusCodes.numberOf(StatusCode.INVALID_ARGUMENT));
        bytes.writeText("");
      }
      return bytes.toByteArray();
    }
  }

  /** Only a response to a call resets the backoff, whose longest pause is 0.5 to 1 second. */
  @ParameterizedTest
  @EnumSource
  void brokenServerGetsAboutOneConnectionASecondAndFewLinesInTheLog(BrokenServer broken) {
    simulation.addNode(
        "broken",
        node ->
            SimulatedTransport.of(node)
                .listen(
                    InetSocketAddress.createUnresolved("broken", PORT),
                    connection ->
                        new RawHandler() {
                          @Override
                          public void onRead(ByteBuffer bytes) {
                            bytes.position(bytes.limit());
                            byte[] response = broken.response();
                            connection.write(response, 0, response.length);
                            connection.close();
                          }
                        }));
    cluster.startClient(options -> options);
    simulation.runFor(Duration.ofSeconds(1));
    cluster.publish("broken");

    try (LogCapture log = LogCapture.of("io.ashlar.rpc").quiet().level(Level.INFO)) {
      simulation.runFor(Duration.ofSeconds(60));
      assertThat(cluster.connects).hasSizeBetween(60, 125);
      log.clear();
      simulation.runFor(Duration.ofMinutes(10));

      assertThat(log.messages()).as("up to three for every doubling").hasSizeBetween(3, 9);
    }
  }

  @Test
  void serverLogsFewOfTheConnectionsThatSpeakAnotherProtocol() {
    cluster.startServer("a");
    simulation.runFor(Duration.ofSeconds(1));

    try (LogCapture log = LogCapture.of("io.ashlar.rpc").quiet().level(Level.INFO)) {
      simulation.addNode(
          "misconfigured",
          node -> {
            Transport transport = SimulatedTransport.of(node);
            for (int i = 0; i < 100; i++) {
              transport.connect(
                  InetSocketAddress.createUnresolved("a", PORT),
                  connection ->
                      new RawHandler() {
                        @Override
                        public void onOpen() {
                          connection.write(new byte[8], 0, 8);
                          connection.flush();
                        }
                      });
            }
          });
      simulation.runFor(Duration.ofSeconds(1));

      assertThat(ends).hasSize(100);
      assertThat(log.linesWith("another protocol")).hasSize(7);
    }
  }

  @Seeds(10)
  void restartedServerIsFoundWithinASecond(long seed) {
    SimulatedCluster restarting = new SimulatedCluster(seed);
    restarting.startClient(options -> options);
    restarting.simulation.runFor(Duration.ofSeconds(1));
    restarting.publish("a");
    restarting.startServer("a");
    restarting.callFor(Duration.ofMillis(10), false);
    restarting.simulation.node("a").crash(CrashKind.PROCESS_KILL);
    restarting.simulation.runFor(Duration.ofSeconds(30));
    restarting.connects.clear();

    restarting.simulation.node("a").restart();
    restarting.simulation.runFor(Duration.ofSeconds(1));

    assertThat(restarting.connects).hasSize(1);
  }
}
