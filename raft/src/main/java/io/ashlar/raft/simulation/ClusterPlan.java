package io.ashlar.raft.simulation;

import io.ashlar.raft.StateMachine;
import io.ashlar.raft.engine.Tuning;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The settings of a simulated cluster.
 *
 * @param size the number of members
 * @param machines creates a state machine for each start of a member
 * @param electionTimeout that of all members
 * @param start the index and the term after which the log begins; above 0 only for state machines
 *     with snapshots
 * @param maxLogBytes after so many bytes of commands a member takes a snapshot
 * @param tuning the sizes of the members' buffers
 * @param diskErrors whether an fsync fails now and then
 */
record ClusterPlan(
    int size,
    Supplier<? extends StateMachine> machines,
    Duration electionTimeout,
    long start,
    long maxLogBytes,
    Tuning tuning,
    boolean diskErrors) {
  List<String> names() {
    return IntStream.rangeClosed(1, size).mapToObj(number -> "member" + number).toList();
  }

  String[] members() {
    return names().stream().map(name -> name + "=" + name + ":7100").toArray(String[]::new);
  }
}
