package io.ashlar.raft.examples;

// snippet: job
import io.ashlar.network.Cluster;
import io.ashlar.raft.Leadership;
import io.ashlar.raft.RaftNode;
import java.nio.file.Path;

public class LeaderJob {
  public static void main(String[] arguments) throws InterruptedException {
    String name = arguments[0]; // alpha, beta or gamma
    String members = arguments[1]; // alpha=host1:7100,beta=host2:7100,gamma=host3:7100
    Cluster cluster = Cluster.of(name, members).withDirectory(Path.of(arguments[2], name));
    RaftNode node = RaftNode.builder(cluster).build();
    Leadership leadership = node.leadership();
    leadership.lead(token -> {
      System.out.println(name + " does the job, token " + token);
      Thread.currentThread().join(); // the work, until another process leads
    });
    Thread.currentThread().join(); // the rest of the application
  }
}
// end
