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
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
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
    FormatSample.extract(
        "connection-0.1.zip", directory, () -> record(List.of("hello"), List.of()));

    assertReceived("ada: hello");
  }

  @Test
  void joinsThePartsOfLongMessages() throws Exception {
    String ordinary = "ordinary".repeat(20_000);
    String bulk = "bulk".repeat(40_000);
    FormatSample.extract(
        "long-messages-cb6c7eed1.zip", directory, () -> record(List.of(ordinary), List.of(bulk)));

    assertReceived("ada: " + ordinary, "ada: " + bulk);
  }

  private void assertReceived(String... expected) throws Exception {
    int port = FreePorts.next();
    List<String> received = new CopyOnWriteArrayList<>();
    try (Peers bob = open("bob", port)) {
      bob.register(
          "chat",
          Audience.MEMBERS,
          (peer, message) -> received.add(peer.name() + ": " + UTF_8.decode(message)));
      try (Socket ada = new Socket("localhost", port)) {
        Files.copy(directory.resolve("from-ada"), ada.getOutputStream());

        await().untilAsserted(() -> assertThat(received).containsExactlyInAnyOrder(expected));
      }
    }
  }

  private void record(List<String> messages, List<String> bulkMessages) throws Exception {
    int port = FreePorts.next();
    ExecutorService relay = Executors.newCachedThreadPool();
    ByteArrayOutputStream recorded = new ByteArrayOutputStream();
    CountDownLatch missing = new CountDownLatch(messages.size() + bulkMessages.size());
    try (ServerSocket tap = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Peers bob = open("bob", port);
        Peers ada = open("ada", tap.getLocalPort());
        Socket fromAda = tap.accept();
        Socket toBob = new Socket("localhost", port)) {
      bob.register("chat", Audience.MEMBERS, (peer, message) -> missing.countDown());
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
            bulkMessages.forEach(text -> ada.sendBulk("bob", chat, UTF_8.encode(text)));
            messages.forEach(text -> ada.send("bob", chat, UTF_8.encode(text)));
            ada.flush();
          });
      assertThat(missing.await(1, TimeUnit.MINUTES)).isTrue();
      Files.write(directory.resolve("from-ada"), recorded.toByteArray());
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
