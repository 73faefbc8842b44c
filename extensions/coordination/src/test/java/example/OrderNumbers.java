package example;

// snippet: program
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.IdOptions;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import java.nio.file.Path;

class OrderNumbers {
  public static void main(String[] arguments) {
    String members = arguments[0]; // alpha=localhost:7100, a group of one
    Path directory = Path.of(arguments[1]);
    Cluster cluster = Cluster.of("alpha", members).withDirectory(directory).withBootstrap();
    try (RaftNode node = RaftNode.builder(cluster).stateMachine(new MapStateMachine()).build();
        Coordinator coordinator = RaftCoordinator.of(ReplicatedMap.of(node.client()))) {
      System.out.println(coordinator.ids("orders", IdOptions.ofDefaults()).next());
    }
  }
}
// end
