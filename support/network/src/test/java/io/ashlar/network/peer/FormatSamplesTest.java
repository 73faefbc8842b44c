package io.ashlar.network.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.conventions.FormatSample;
import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.FreePorts;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  @TempDir Path directory;

  @Test
  void acceptsTheHandshakeAndAMessageOfAnEarlierPeer() throws Exception {
    FormatSample.extract("connection-0.1.zip", directory, this::record);

    int port = FreePorts.next();
    CompletableFuture<String> received = new CompletableFuture<>();
    try (Peers bob = open("bob", port)) {
      bob.register(
          "chat",
          Audience.MEMBERS,
          (peer, message) -> received.complete(peer.name() + ": " + UTF_8.decode(message)));
      try (Socket ada = new Socket("localhost", port)) {
        Files.copy(directory.resolve("from-ada"), ada.getOutputStream());

        assertThat(received).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("ada: hello");
      }
    }
  }

  private void record() throws Exception {
    int port = FreePorts.next();
    ExecutorService relay = Executors.newCachedThreadPool();
    ByteArrayOutputStream recorded = new ByteArrayOutputStream();
    CompletableFuture<byte[]> untilReceived = new CompletableFuture<>();
    try (ServerSocket tap = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Peers bob = open("bob", port);
        Peers ada = open("ada", tap.getLocalPort());
        Socket fromAda = tap.accept();
        Socket toBob = new Socket("localhost", port)) {
      bob.register(
          "chat",
          Audience.MEMBERS,
          (peer, message) -> untilReceived.complete(recorded.toByteArray()));
      Channel chat = ada.register("chat", Audience.MEMBERS, (peer, message) -> {});
      relay.submit(() -> toBob.getInputStream().transferTo(fromAda.getOutputStream()));
      relay.submit(() -> {
        for (int next; (next = fromAda.getInputStream().read()) >= 0; ) {
          recorded.write(next);
          toBob.getOutputStream().write(next);
        }
        return null;
      });
      await().until(() -> ada.status(chat).get(0).isConnected());
      ada.executor()
          .execute(() -> {
            ada.send("bob", chat, UTF_8.encode("hello"));
            ada.flush();
          });
      Files.write(directory.resolve("from-ada"), untilReceived.get(1, TimeUnit.MINUTES));
    } finally {
      relay.shutdownNow();
    }
  }

  /** Each node gets another address for ada, so that only ada can open the connection. */
  private static Peers open(String name, int portOfBob) {
    return Peers.open(
        Cluster.of(name, "ada=localhost:" + FreePorts.next(), "bob=localhost:" + portOfBob));
  }
}
