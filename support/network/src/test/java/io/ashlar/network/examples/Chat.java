package io.ashlar.network.examples;

// snippet: complete program
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Audience;
import io.ashlar.network.peer.Channel;
import io.ashlar.network.peer.PeerHandler;
import io.ashlar.network.peer.PeerId;
import io.ashlar.network.peer.Peers;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

class Chat {
  public static void main(String[] arguments) throws Exception {
    String members = arguments[0]; // ada=localhost:4701,bob=localhost:4702
    CompletableFuture<String> received = new CompletableFuture<>();
    try (Peers ada = Peers.open(Cluster.of("ada", members));
        Peers bob = Peers.open(Cluster.of("bob", members))) {
      bob.register(
          "chat",
          Audience.MEMBERS,
          (peer, message) -> received.complete(peer.name() + ": " + UTF_8.decode(message)));
      CompletableFuture<PeerId> connected = new CompletableFuture<>();
      PeerHandler handler =
          new PeerHandler() {
            @Override
            public void onConnected(PeerId peer) {
              connected.complete(peer);
            }

            @Override
            public void onMessage(PeerId peer, ByteBuffer message) {}
          };
      Channel chat = ada.register("chat", Audience.MEMBERS, handler);

      // Messages are dropped until the channel is connected, and only the node's thread may send.
      connected.thenAcceptAsync(
          peer -> {
            ada.send(peer.name(), chat, UTF_8.encode("hello"));
            ada.flush();
          },
          ada.executor());
      System.out.println(received.get()); // ada: hello
    }
  }
}
// end
