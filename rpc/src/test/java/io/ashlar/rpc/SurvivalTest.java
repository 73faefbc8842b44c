package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.Transport;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.retry.RetryBudget;
import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.rpc.wire.Preface;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Servers that vanish, come, or respond slowly, in virtual time. */
class SurvivalTest {
  private static final int PORT = 7000;

  interface Store {
    @Idempotent
    CompletableFuture<String> read(int key);

    CompletableFuture<String> write(int key);
  }

  private final Simulation simulation = Simulation.of(7);
  private final Map<String, Integer> executions = new TreeMap<>();
  private final Map<String, Integer> delayMillis = new TreeMap<>();
  private final EndpointFeed feed = new EndpointFeed(List.of());
  private final List<CompletableFuture<String>> calls = new ArrayList<>();
  private RpcClient client;
  private final List<Duration> connects = new ArrayList<>();
  private final List<Duration> ends = new ArrayList<>();
  private SimulatedNode clientNode;

  private void startServer(String name) {
    simulation.addNode(
        name,
        node -> {
          Store store =
              new Store() {
                @Override
                public CompletableFuture<String> read(int key) {
                  executions.merge(name, 1, Integer::sum);
                  CompletableFuture<String> response = new CompletableFuture<>();
                  node.executor()
                      .schedule(
                          () -> response.complete(name),
                          delayMillis.getOrDefault(name, 1),
                          TimeUnit.MILLISECONDS);
                  return response;
                }

                @Override
                public CompletableFuture<String> write(int key) {
                  return read(key);
                }
              };
          RpcServer.builder()
              .transport(SimulatedTransport.of(node))
              .listenAddress(InetSocketAddress.createUnresolved(name, PORT))
              .ticker(node.clock().ticker())
              .executor(node.executor())
              .service(Store.class, store)
              .build();
        });
  }

  private void startClient(UnaryOperator<RpcClientBuilder> options) {
    clientNode =
        simulation.addNode(
            "client",
            node ->
                client =
                    options
                        .apply(
                            RpcClient.builder()
                                .transport(observed(SimulatedTransport.of(node)))
                                .source(feed)
                                .balancing(balancer -> balancer.policy(Policies.roundRobin()))
                                .ticker(node.clock().ticker())
                                .random(node.random())
                                .executor(node.executor()))
                        .build());
  }

  /** Notes when the client opens connections. */
  private Transport observed(Transport transport) {
    return (Transport)
        Proxy.newProxyInstance(
            Transport.class.getClassLoader(),
            new Class<?>[] {Transport.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("connect")) {
                connects.add(simulation.elapsed());
              }
              return method.invoke(transport, arguments);
            });
  }

  private void publish(String... names) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (String name : names) {
      endpoints.add(Endpoint.of(name, name, PORT));
    }
    clientNode.executor().execute(() -> feed.publish(endpoints));
  }

  /** Makes a call every 10 milliseconds. */
  private void callFor(Duration time, boolean idempotent) {
    Store store = client.service(Store.class);
    for (int i = 0; i < time.toMillis() / 10; i++) {
      clientNode
          .executor()
          .execute(() ->
              calls.add(
                  Deadline.after(Duration.ofSeconds(2), clientNode.clock().ticker())
                      .call(() -> idempotent ? store.read(1) : store.write(1))));
      simulation.runFor(Duration.ofMillis(10));
    }
    simulation.runFor(Duration.ofSeconds(3));
  }

  private void startThree(UnaryOperator<RpcClientBuilder> options) {
    List.of("a", "b", "c").forEach(this::startServer);
    startClient(options);
    simulation.runFor(Duration.ofSeconds(1));
    publish("a", "b", "c");
    simulation.runFor(Duration.ofSeconds(1));
  }

  private long attempts() {
    long[] total = new long[1];
    client.engine().follow((method, stats) -> total[0] += stats.total());
    return total[0];
  }

  /** A machine without power resets no connection: only the keep-alive notices its end. */
  @Test
  void callsSucceedWithFewRetriesWhileOneOfThreeServersIsGone() {
    startThree(options -> options.keepAlive(Duration.ofMillis(300)));
    simulation
        .executor()
        .schedule(
            () -> simulation.node("b").crash(CrashKind.POWER_LOSS), 500, TimeUnit.MILLISECONDS);

    callFor(Duration.ofSeconds(60), true);

    assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
    double perCall = (double) attempts() / calls.size();
    System.out.printf("%.3f attempts per call%n", perCall);
    assertThat(perCall).isGreaterThan(1.0).isLessThanOrEqualTo(1.10);
  }

  @Test
  void newServerGetsItsShareWithoutARestartOfTheClient() {
    startThree(options -> options);
    callFor(Duration.ofSeconds(1), false);
    startServer("d");
    simulation.runFor(Duration.ofSeconds(1));
    publish("a", "b", "c", "d");
    executions.clear();

    callFor(Duration.ofSeconds(4), false);

    assertThat(executions.get("d")).isBetween(90, 110);
    assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
  }

  @Test
  void removedServerGetsNoFurtherCalls() {
    startThree(options -> options);
    callFor(Duration.ofSeconds(1), false);
    publish("a", "c");
    simulation.runFor(Duration.ofMillis(100));
    executions.clear();

    callFor(Duration.ofSeconds(1), false);

    assertThat(executions).containsOnlyKeys("a", "c");
    assertThat(client.describe()).doesNotContain("b at");
  }

  /** Its registry forgets a server before the server has finished its work. */
  @Test
  void callsToARemovedServerStillEnd() {
    startThree(options -> options);
    delayMillis.putAll(Map.of("a", 5_000, "b", 5_000, "c", 5_000));
    Store store = client.service(Store.class);
    clientNode
        .executor()
        .execute(() -> {
          for (int i = 0; i < 9; i++) {
            calls.add(store.write(i));
          }
        });
    simulation.runFor(Duration.ofSeconds(1));
    publish("a", "c");

    simulation.runFor(Duration.ofSeconds(6));

    assertThat(calls).hasSize(9).allSatisfy(call -> assertThat(call).isCompleted());
    assertThat(calls).anyMatch(call -> call.join().equals("b"));
  }

  @Test
  void hedgeGoesToAnotherServer() {
    startThree(options ->
        options.hedge(hedge ->
            hedge
                .after(Duration.ofMillis(50))
                .budget(
                    RetryBudget.builder()
                        .perSuccess(1)
                        .capacity(1_000)
                        .oneFreeEvery(Duration.ZERO)
                        .build())));
    delayMillis.put("b", 1_000);

    callFor(Duration.ofSeconds(3), true);

    assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
    assertThat(calls).noneMatch(call -> call.join().equals("b"));
    assertThat(executions.get("b")).isPositive();
  }

  @Test
  void hedgedCallsAreAlsoRetried() {
    startThree(options -> options.hedge(hedge -> hedge.after(Duration.ofSeconds(1))));
    delayMillis.putAll(Map.of("a", 50, "b", 50, "c", 50));
    simulation
        .executor()
        .schedule(
            () -> simulation.node("b").crash(CrashKind.PROCESS_KILL), 500, TimeUnit.MILLISECONDS);

    callFor(Duration.ofSeconds(1), true);

    assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
  }

  @Test
  void callsThatMayHaveBeenExecutedAreNotRetried() {
    startThree(options -> options);
    delayMillis.putAll(Map.of("a", 500, "b", 500, "c", 500));
    Store store = client.service(Store.class);
    clientNode
        .executor()
        .execute(() -> {
          for (int i = 0; i < 30; i++) {
            calls.add(store.write(i));
          }
        });
    simulation.runFor(Duration.ofMillis(100));
    simulation.node("a").crash(CrashKind.PROCESS_KILL);
    simulation.runFor(Duration.ofSeconds(5));

    assertThat(calls.stream().filter(CompletableFuture::isCompletedExceptionally)).hasSize(10);
    assertThat(calls.stream().filter(CompletableFuture::isCompletedExceptionally))
        .allSatisfy(call ->
            assertThat(call)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .withMessageContaining("maybe executed"));
    assertThat(executions.values().stream().mapToInt(Integer::intValue).sum()).isEqualTo(30);
  }

  /** The connection was forgotten by everything between the two sides, without a reset. */
  @Test
  void firstCallAfterALongIdlePeriodSucceeds() {
    startServer("a");
    startClient(options -> options);
    simulation.runFor(Duration.ofSeconds(1));
    publish("a");
    callFor(Duration.ofSeconds(1), false);
    simulation.node("a").crash(CrashKind.POWER_LOSS);
    simulation.node("a").restart();
    simulation.runFor(Duration.ofHours(8));
    calls.clear();

    callFor(Duration.ofMillis(10), false);

    assertThat(calls).hasSize(1).allSatisfy(call -> assertThat(call).isCompleted());
  }

  /** So the first call after a quiet time need not spend its deadline on a check. */
  @Test
  void deadConnectionIsReplacedWhileNoCallIsMade() {
    startServer("a");
    startClient(options -> options.keepAlive(Duration.ofSeconds(1)));
    simulation.runFor(Duration.ofSeconds(1));
    publish("a");
    callFor(Duration.ofMillis(10), false);
    simulation.runFor(Duration.ofSeconds(10));
    assertThat(connects).hasSize(1);

    simulation.node("a").crash(CrashKind.POWER_LOSS);
    simulation.node("a").restart();
    simulation.runFor(Duration.ofSeconds(10));

    assertThat(connects).hasSize(2);
  }

  @Test
  void oldConnectionsAreReplacedWithoutFailedCalls() {
    startThree(options -> options.maxAge(Duration.ofSeconds(10)).keepAlive(Duration.ofMillis(200)));

    callFor(Duration.ofSeconds(60), false);

    assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
    assertThat(connects).hasSizeBetween(15, 25);
    assertThat(connects.subList(3, 6)).as("not all at a time").doesNotHaveDuplicates();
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
    startServer("a");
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

  /**
   * It accepts connections, sends its preface, and ends them: only responses to calls are a
   * success.
   */
  @Test
  void brokenServerDoesNotGetANewConnectionEveryFewMilliseconds() {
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
                            byte[] preface = Preface.of(1 << 20, 10).encode();
                            connection.write(preface, 0, preface.length);
                            connection.close();
                          }
                        }));
    startClient(options -> options);
    simulation.runFor(Duration.ofSeconds(1));
    publish("broken");

    simulation.runFor(Duration.ofSeconds(60));

    assertThat(connects).hasSizeBetween(10, 40);
  }
}
