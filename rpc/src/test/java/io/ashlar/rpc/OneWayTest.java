package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.NettyLeaks;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Calls whose callers do not wait: none is lost while the connection lives. */
@ExtendWith(NettyLeaks.class)
class OneWayTest {
  interface Journal {
    @OneWay
    void write(byte[] entry);

    String title();
  }

  private static final byte[] SHORT = {1};

  @RegisterExtension final Resources resources = new Resources();
  private final AtomicInteger begun = new AtomicInteger();
  private final AtomicInteger written = new AtomicInteger();
  private final CountDownLatch release = new CountDownLatch(1);

  @AfterEach
  void release() {
    release.countDown();
  }

  private static Journal journal(Consumer<byte[]> writer) {
    return new Journal() {
      @Override
      public void write(byte[] entry) {
        writer.accept(entry);
      }

      @Override
      public String title() {
        return "1815";
      }
    };
  }

  /** Returns a client of a server. */
  private Journal open(RpcServerBuilder options, Consumer<byte[]> writer) {
    RpcServer server = resources.closing(options.service(Journal.class, journal(writer)).build());
    return resources
        .closing(
            RpcClient.builder()
                .address("localhost", server.port())
                .timeout(Duration.ofMinutes(1))
                .build())
        .service(Journal.class);
  }

  private void writeAfterTheRelease(byte[] entry) {
    begun.incrementAndGet();
    try {
      release.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    written.incrementAndGet();
  }

  @Test
  void burstIsExecutedCompletely() {
    Journal journal = open(RpcServer.builder(), entry -> written.incrementAndGet());

    for (int i = 0; i < 20_000; i++) {
      journal.write(SHORT);
    }

    assertThat(journal.title()).isEqualTo("1815");
    Awaitility.await().until(() -> written.get() == 20_000);
  }

  /** Such a call must neither be rejected nor wait for the end of the one-way calls. */
  @Test
  void handlersCanWaitForCallsOfTheSameConnection() {
    AtomicReference<Journal> self = new AtomicReference<>();
    Queue<String> titles = new ConcurrentLinkedQueue<>();
    Journal journal =
        open(RpcServer.builder().maxCalls(2), entry -> titles.add(self.get().title()));
    self.set(journal);

    for (int i = 0; i < 20; i++) {
      journal.write(SHORT);
    }

    Awaitility.await().until(() -> titles.size() == 20);
  }

  /** The client has room for fifteen entries of a mebibyte, because each needs a little more. */
  @Test
  void callerWaitsWhileEarlierCallsFillTheMemory() {
    Journal journal = open(RpcServer.builder(), this::writeAfterTheRelease);
    AtomicInteger queued = new AtomicInteger();
    Thread writer =
        new Thread(() -> {
          for (int i = 0; i < 40; i++) {
            journal.write(new byte[1 << 20]);
            queued.incrementAndGet();
          }
        });
    writer.start();
    Awaitility.await().until(() -> writer.getState() == Thread.State.TIMED_WAITING);
    assertThat(queued).hasValue(15);

    release.countDown();

    Awaitility.await().until(() -> written.get() == 40);
  }

  /** Four of them are sent at a time, and the others in turn. */
  @Test
  void longCallsAboveTheLimitOfTheServerWaitToo() {
    Journal journal = open(RpcServer.builder().maxCalls(5), this::writeAfterTheRelease);
    for (int i = 0; i < 20; i++) {
      journal.write(new byte[200_000]);
    }
    Awaitility.await().until(() -> begun.get() == 5);

    release.countDown();

    Awaitility.await().until(() -> written.get() == 20);
  }

  /** The server needs a second for each call, and a call has ten. */
  @Test
  void callsWaitForABusyServerLongerThanTheirDeadline() {
    Simulation simulation = Simulation.of(7);
    simulation.addNode(
        "server",
        node ->
            RpcServer.builder()
                .transport(SimulatedTransport.of(node))
                .listenAddress(InetSocketAddress.createUnresolved("server", 7000))
                .ticker(node.clock().ticker())
                .executor(handler -> node.executor().schedule(handler, 1, TimeUnit.SECONDS))
                .maxCalls(1)
                .service(Journal.class, journal(entry -> written.incrementAndGet()))
                .build());
    AtomicReference<Journal> journal = new AtomicReference<>();
    SimulatedNode client =
        simulation.addNode(
            "client",
            node ->
                journal.set(
                    RpcClient.builder()
                        .transport(SimulatedTransport.of(node))
                        .address("server", 7000)
                        .ticker(node.clock().ticker())
                        .random(node.random())
                        .executor(node.executor())
                        .build()
                        .service(Journal.class)));
    simulation.runFor(Duration.ofSeconds(1));

    client
        .executor()
        .execute(() -> {
          for (int i = 0; i < 30; i++) {
            journal.get().write(SHORT);
          }
        });
    simulation.runFor(Duration.ofSeconds(20));
    assertThat(written.get()).isBetween(15, 20);
    simulation.runFor(Duration.ofSeconds(20));

    assertThat(written).hasValue(30);
  }
}
