package io.ashlar.raft.map.examples;

// snippet: program
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import java.nio.file.Path;

public class Settings {
  public static void main(String[] arguments) {
    String members = arguments[0]; // alpha=localhost:7100
    Cluster cluster = Cluster.of("alpha", members).withBootstrap();
    try (RaftNode node =
            RaftNode.builder(cluster.withDirectory(Path.of(arguments[1])))
                .stateMachine(new MapStateMachine())
                .build();
        ReplicatedMap map = ReplicatedMap.of(node.client())) {
      map.put("color", "red".getBytes(UTF_8));
      map.compareAndSet("color", map.get("color"), "blue".getBytes(UTF_8));
      System.out.println(new String(map.get("color"), UTF_8)); // blue
    }
  }
}
// end
