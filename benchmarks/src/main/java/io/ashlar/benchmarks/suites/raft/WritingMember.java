package io.ashlar.benchmarks.suites.raft;

import io.ashlar.network.Cluster;
import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.StateMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * A process with one member, which writes a number every millisecond or two, whichever member
 * leads. It prints a line for each number that is committed. {@link Takeover} kills it.
 *
 * <p>Without the pauses, three of these processes keep all processors busy. Then a killed one takes
 * ten seconds to start again, and an election waits for a processor more than for messages.
 */
final class WritingMember {
  private static final long PAUSE_NANOS = 1_000_000;

  private WritingMember() {}

  /**
   * Runs until it is killed.
   *
   * @param arguments the member's name, all members, their folder, and the first number
   */
  public static void main(String[] arguments) {
    RaftNode node = node(arguments[0], arguments[1], Path.of(arguments[2]), new Numbers());
    long next = Long.parseLong(arguments[3]);
    while (true) {
      ProposalResult result =
          node.propose(ByteBuffer.allocate(Long.BYTES).putLong(next).array()).join();
      if (result instanceof ProposalResult.Committed) {
        String leader = node.leadership().leader().orElse("");
        System.out.println(new Commit(next, micros(), leader).line());
      }
      LockSupport.parkNanos(PAUSE_NANOS);
      next++; // also after a failure: the number may be written nevertheless
    }
  }

  static RaftNode node(String name, String members, Path folder, Numbers numbers) {
    return RaftNode.builder(Cluster.of(name, members).withDirectory(folder.resolve(name)))
        .stateMachine(numbers)
        .build();
  }

  /** Returns the time by the clock that all processes share, in microseconds. */
  static long micros() {
    return Duration.between(Instant.EPOCH, Instant.now()).toNanos() / 1_000;
  }

  /**
   * A number that is committed.
   *
   * @param number the number
   * @param at when its writer knew, see {@link #micros}
   * @param leader the leader at that time
   */
  record Commit(long number, long at, String leader) {
    private static final String MARK = "committed";

    /** Returns the number in a line, or nothing if the line is another one. */
    static Optional<Commit> parse(String line) {
      String[] parts = line.split(" ", -1);
      return parts[0].equals(MARK)
          ? Optional.of(new Commit(Long.parseLong(parts[1]), Long.parseLong(parts[2]), parts[3]))
          : Optional.empty();
    }

    String line() {
      return MARK + " " + number + " " + at + " " + leader;
    }
  }

  /** All numbers that were written. Belongs to the thread of the state machine. */
  static final class Numbers implements StateMachine {
    final Set<Long> written = new HashSet<>();

    @Override
    public byte[] apply(long index, byte[] command) {
      written.add(ByteBuffer.wrap(command).getLong());
      return new byte[0];
    }
  }
}
