package io.ashlar.network.examples;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.Tls;
import io.ashlar.network.peer.Audience;
import io.ashlar.network.peer.Channel;
import io.ashlar.network.peer.Peers;
import io.ashlar.network.peer.PeersBuilder;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The example of the guide, and the mistakes that a first user makes. */
class PeersExampleTest {

  @Test
  void twoNodesExchangeMessages() throws Exception {
    String members = "ada=localhost:" + FreePorts.next() + ",bob=localhost:" + FreePorts.next();
    CompletableFuture<String> received = new CompletableFuture<>();
    // snippet: peers
    try (Peers ada = Peers.open(Cluster.of("ada", members));
        Peers bob = Peers.open(Cluster.of("bob", members))) {
      bob.register(
          "chat",
          Audience.MEMBERS,
          (peer, message) -> received.complete(peer.name() + ": " + UTF_8.decode(message)));
      Channel chat = ada.register("chat", Audience.MEMBERS, (peer, message) -> {});
      eventually(() -> assertThat(ada.status(chat).get(0).isConnected()).isTrue());

      ada.executor()
          .execute(() -> {
            ada.send("bob", chat, UTF_8.encode("hello"));
            ada.flush();
          });

      assertThat(received.get()).isEqualTo("ada: hello");
    }
    // end
  }

  @Test
  void errorMessagesExplainCommonMistakes() throws IOException {
    Cluster cluster = Cluster.of("ada", "ada=localhost:" + FreePorts.next());
    Peers ada = Peers.open(cluster);
    Channel chat = ada.register("chat", Audience.MEMBERS, (peer, message) -> {});

    assertThatThrownBy(() -> ada.send("bob", chat)).hasMessageContaining("Peers.executor()");
    assertThatThrownBy(() -> ada.register("chat", Audience.MEMBERS, (peer, message) -> {}))
        .hasMessageContaining("has a channel named chat already");
    assertThatThrownBy(() -> ada.add("ada", Addresses.parse("a:1")))
        .hasMessageContaining("this node");
    assertThatThrownBy(() -> ada.setClusterId(0)).hasMessageContaining("id=0");
    assertThatThrownBy(() -> Peers.open(cluster))
        .hasMessageContainingAll("cannot listen at", "share one Peers");
    PeersBuilder builder = Peers.builder(cluster);
    assertThatThrownBy(() -> builder.timeout(Duration.ZERO)).hasMessageContaining("timeout=PT0S");
    assertThatThrownBy(() -> builder.maxUnsentBytes(0)).hasMessageContaining("maxUnsentBytes=0");
    assertThatThrownBy(() -> builder.tcp(tcp -> tcp.threads(2)).build())
        .hasMessageContaining("threads=2");
    assertThatThrownBy(
            () -> Peers.builder(cluster.withTls(Tls.ofDefaults())).transport(ada.transport()))
        .hasMessageContaining("would ignore");

    ada.close();
    ada.close();
    chat.close();
    assertThatThrownBy(() -> ada.remove("bob")).hasMessage("Peers[ada of default] is closed");
    assertThat(ada.describe()).endsWith("is closed");
  }
}
