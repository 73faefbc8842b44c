package example;

// snippet: complete program
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Audience;
import io.ashlar.network.peer.Channel;
import io.ashlar.network.peer.Peers;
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
      Channel chat = ada.register("chat", Audience.MEMBERS, (peer, message) -> {});
      Runnable greet =
          () -> {
            ada.send("bob", chat, UTF_8.encode("hello"));
            ada.flush();
          };
      while (!received.isDone()) { // Messages are dropped while the channel is not connected.
        ada.executor().execute(greet); // Only the node's own thread may send.
        Thread.sleep(50);
      }
      System.out.println(received.get()); // ada: hello
    }
  }
}
// end
