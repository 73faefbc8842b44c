package io.ashlar.raft;

import io.ashlar.network.Cluster;
import java.nio.file.Path;

/** The example of the README. {@link LeaderJobTest} runs it in three processes. */
final class LeaderJob {
  private LeaderJob() {}

  public static void main(String[] arguments) throws InterruptedException {
    // snippet: leader job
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
    // end
  }
}
