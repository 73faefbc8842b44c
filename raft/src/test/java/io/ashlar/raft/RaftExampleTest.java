package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A first replicated state. */
class RaftExampleTest {
  // snippet: state machine
  static final class Sum implements StateMachine {
    private long sum;

    @Override
    public byte[] apply(long index, byte[] command) {
      sum += ByteBuffer.wrap(command).getLong();
      return ByteBuffer.allocate(Long.BYTES).putLong(sum).array();
    }
  }

  // end

  @TempDir Path directory;

  @Test
  void leaderRespondsWithTheNewState() {
    try (TestCluster cluster = new TestCluster(directory, "alpha", "beta", "gamma")) {
      cluster.start("alpha", options -> options.stateMachine(new Sum()));
      cluster.start("beta", options -> options.stateMachine(new Sum()));
      cluster.start("gamma", options -> options.stateMachine(new Sum()));
      cluster.write("12345678"); // eight bytes, so a number, too
      RaftNode node = cluster.awaitLeader();
      byte[] command = ByteBuffer.allocate(Long.BYTES).putLong(5).array();

      long sum = 0;
      // snippet: propose
      ProposalResult result = node.propose(command).join();
      if (result instanceof ProposalResult.Committed committed) {
        sum = ByteBuffer.wrap(committed.result()).getLong();
      }
      // end

      assertThat(sum).isEqualTo(0x3132333435363738L + 5);
    }
  }
}
