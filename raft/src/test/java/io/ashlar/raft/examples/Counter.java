package io.ashlar.raft.examples;

// snippet: program
import io.ashlar.network.Cluster;
import io.ashlar.raft.CommandTypes;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.Snapshotter;
import io.ashlar.raft.TypedStateMachine;
import java.nio.file.Path;

public class Counter extends TypedStateMachine<Long, Long> {
  public record State(long sum) {}

  static final CommandTypes<Long, Long> TYPES = CommandTypes.of(Long.class, Long.class);
  private long sum;

  Counter() {
    super(TYPES);
  }

  @Override
  protected Long execute(long index, Long amount) {
    return sum += amount; // runs on every member, in the same order
  }

  @Override
  protected Snapshotter snapshotter() {
    return Snapshotter.ofValue(State.class, () -> new State(sum), saved -> sum = saved.sum());
  }

  public static void main(String[] arguments) throws InterruptedException {
    String name = arguments[0]; // alpha, beta or gamma
    String members = arguments[1]; // alpha=host1:7100,beta=host2:7100,gamma=host3:7100
    Cluster cluster = Cluster.of(name, members).withDirectory(Path.of(arguments[2], name));
    try (RaftNode node = RaftNode.builder(cluster).stateMachine(new Counter()).build()) {
      System.out.println(name + " counted " + node.client().call(TYPES, 1L)); // exactly once
      Thread.currentThread().join(); // the rest of the application
    }
  }
}
// end
