package io.ashlar.raft.generated;

import io.ashlar.network.Cluster;
import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A process whose job is to count as fast as it can while it leads. It prints each number once the
 * number is committed. {@link LeaderKillTest} kills it.
 */
final class CountingMember {
  private static final int IN_PROGRESS = 4;

  /** So small that members are also killed while they make snapshots. */
  private static final int MAX_LOG = 50_000;

  private CountingMember() {}

  public static void main(String[] arguments) throws InterruptedException {
    Counter counter = new Counter();
    RaftNode node =
        RaftNode.builder(
                Cluster.of(arguments[0], arguments[1])
                    .withBootstrap()
                    .withDirectory(Path.of(arguments[2], arguments[0])))
            .stateMachine(counter)
            .maxLogBytes(MAX_LOG)
            .build();
    node.leadership()
        .lead(token -> {
          while (true) {
            countUntilFailure(node, node.read(() -> counter.value) + 1);
          }
        });
    Thread.currentThread().join();
  }

  /** Returns after a proposal has failed, because the counter rejects every number after a gap. */
  private static void countUntilFailure(RaftNode node, long first) throws InterruptedException {
    Semaphore window = new Semaphore(IN_PROGRESS);
    AtomicBoolean hasFailed = new AtomicBoolean();
    for (long next = first; !hasFailed.get(); next++) {
      long number = next;
      window.acquire();
      node.proposeAsync(ByteBuffer.allocate(Long.BYTES).putLong(number).array())
          .thenAccept(result -> {
            if (result instanceof ProposalResult.Committed committed
                && committed.result()[0] == 1) {
              System.out.println(number);
            } else {
              hasFailed.set(true);
            }
            window.release();
          });
    }
    window.acquire(IN_PROGRESS);
  }

  /** Counts in steps of one and rejects any other number. */
  static final class Counter implements StateMachine {
    volatile long value;

    @Override
    public byte[] apply(long index, byte[] command) {
      long number = ByteBuffer.wrap(command).getLong();
      boolean isNext = number == value + 1;
      if (isNext) {
        value = number;
      }
      return new byte[] {(byte) (isNext ? 1 : 0)};
    }

    @Override
    public SnapshotTask snapshot(Path folder) {
      String saved = Long.toString(value);
      return () -> Files.writeString(folder.resolve("value"), saved);
    }

    @Override
    public void restore(Path folder) throws IOException {
      value = Long.parseLong(Files.readString(folder.resolve("value")));
    }
  }
}
