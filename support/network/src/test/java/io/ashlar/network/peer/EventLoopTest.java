package io.ashlar.network.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.network.Cluster;
import io.ashlar.network.TcpTransport;
import io.ashlar.testkit.process.FreePorts;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The event loop is blocked by a handler, or ends before its channels. */
class EventLoopTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final String members =
      "ada=localhost:" + FreePorts.next() + ",bob=localhost:" + FreePorts.next();
  private final CompletableFuture<Boolean> blocked = new CompletableFuture<>();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private final AtomicInteger closings = new AtomicInteger();

  /** Blocks when a peer connects. */
  private final class Careless implements PeerHandler {
    @Override
    public void onConnected(PeerId peer) {
      blocked.complete(true);
      released.join();
    }

    @Override
    public void onMessage(PeerId peer, ByteBuffer message) {}

    @Override
    public void onClosed() {
      closings.incrementAndGet();
    }
  }

  @AfterEach
  void release() {
    released.complete(true);
  }

  private PeersBuilder builder(String name) {
    return Peers.builder(Cluster.of(name, members)).timeout(Duration.ofSeconds(1));
  }

  private void block(Peers ada, Peers bob) {
    ada.register("chat", Audience.MEMBERS, new Careless());
    bob.register("chat", Audience.MEMBERS, (peer, message) -> {});
    assertThat(blocked).succeedsWithin(PATIENCE);
  }

  /**
   * Fails if the node logs nothing, and claims to be connected long after its peer has dropped it.
   */
  @Test
  void blockedHandlerIsNamedInTheLogAndTheStatus() {
    try (LogCapture log = LogCapture.of(Watchdog.class).quiet().level(Level.WARN);
        Peers ada = builder("ada").build();
        Peers bob = builder("bob").build()) {
      block(ada, bob);

      await()
          .atMost(PATIENCE)
          .until(() -> log.messages().toString().contains("Careless.onConnected"));
      assertThat(ada.status()).noneMatch(PeerStatus::isConnected);
      assertThat(ada.describe()).contains("the event loop of ada is blocked");

      release();
      await().atMost(PATIENCE).until(() -> ada.status().get(0).isConnected());
    }
  }

  @Test
  @Tag("long")
  void closeReturnsAlthoughAHandlerIsBlocked() {
    try (LogCapture log = LogCapture.of(Watchdog.class).quiet().level(Level.WARN);
        Peers ada = builder("ada").build();
        Peers bob = builder("bob").build()) {
      block(ada, bob);

      CompletableFuture<Void> closing =
          CompletableFuture.runAsync(ada::close, task -> new Thread(task).start());

      assertThat(closing).succeedsWithin(PATIENCE);
      assertThat(log.messages()).anyMatch(line -> line.contains("Careless.onConnected"));
    }
  }

  @Test
  void openChannelsLearnOnceThatThePeersAreClosed() {
    try (TcpTransport transport = TcpTransport.ofDefaults()) {
      Peers ada = builder("ada").transport(transport).build();
      ada.register("open", Audience.MEMBERS, new Careless());
      ada.register("closed", Audience.MEMBERS, new Careless()).close();

      ada.close();
      ada.close();
    }

    assertThat(closings).hasValue(1);
  }

  @Test
  void channelsLearnThatTheTransportWasClosedBeforeThePeers() {
    TcpTransport transport = TcpTransport.ofDefaults();
    try (Peers ada = builder("ada").transport(transport).build()) {
      ada.register("chat", Audience.MEMBERS, new Careless());

      transport.close();

      await().atMost(PATIENCE).until(() -> closings.get() == 1);
      assertThat(ada.describe()).endsWith("is closed");
    }
  }
}
