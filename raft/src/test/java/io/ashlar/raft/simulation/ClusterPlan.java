package io.ashlar.raft.simulation;

import io.ashlar.raft.StateMachine;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.protocol.Membership;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The settings of a simulated cluster.
 *
 * @param size the number of founders
 * @param machines creates a state machine for each start of a member
 * @param electionTimeout that of all members
 * @param start the index and the term after which the log begins
 * @param maxLogBytes after so many bytes of commands a member takes a snapshot
 * @param tuning the sizes of the members' buffers
 * @param diskErrors whether an fsync fails now and then, and an operator changes members and
 *     directories
 */
record ClusterPlan(
    int size,
    Supplier<? extends StateMachine> machines,
    Duration electionTimeout,
    long start,
    long maxLogBytes,
    Tuning tuning,
    boolean diskErrors) {
  /** Returns the founders, and one spare machine if members change. */
  List<String> names() {
    return IntStream.rangeClosed(1, size + (diskErrors ? 1 : 0))
        .mapToObj(number -> "member" + number)
        .toList();
  }

  /** Returns the configuration of a machine. The founders do not know the spare one. */
  String[] members(int number) {
    return names().stream()
        .limit(Math.max(size, number))
        .map(ClusterPlan::member)
        .toArray(String[]::new);
  }

  static String member(String name) {
    return name + "=" + name + ":7100";
  }

  /** Returns the founders of a log that begins after a snapshot. Their ids are their numbers. */
  Membership prepared() {
    return new Membership(
        1,
        1,
        IntStream.rangeClosed(1, size)
            .mapToObj(id ->
                new Member(id, "member" + id, "member" + id + ":7100", Member.Status.VOTER, ""))
            .toList());
  }
}
