package io.ashlar.benchmarks.suites.raft;

import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.benchmarks.harness.loop.ClosedLoop;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Three members of one system in this JVM, connected over loopback, which replicate a counter.
 *
 * <p>Each command adds one. It is acknowledged when a majority has it on disk and the leader has
 * applied it.
 */
public interface Cluster extends AutoCloseable {
  /** The number of members. */
  int MEMBERS = 3;

  /** The size of a command. */
  int COMMAND_BYTES = 256;

  /** Creates an adapter of the given class, which is not started yet. */
  static Cluster named(String adapter) {
    return Adapters.create(adapter, Cluster.class);
  }

  /** Starts the members in an empty folder, and returns when one of them leads. */
  void start(Path folder);

  /**
   * Sends a command to the leader.
   *
   * @param command of {@value #COMMAND_BYTES} bytes; never modified afterwards
   * @param outcome takes the counter after this command, in any thread
   */
  void command(byte[] command, Callback outcome);

  /**
   * Reads the counter from the leader. The read sees all commands that were acknowledged before.
   * The leader asks a majority for that, and relies on no clock.
   *
   * @param outcome takes the counter, in any thread
   */
  void read(Callback outcome);

  /** Returns how much longer than others this system is used before it is measured. */
  default double warmUpFactor() {
    return 1;
  }

  @Override
  void close();

  /** The callback of one request. */
  interface Callback {
    /** The request has succeeded, and the counter had this value. */
    void counted(long value);

    /** The request has failed. */
    void failed(String reason);
  }

  /** Returns requests as the calls of a closed loop. */
  static ClosedLoop.Calls calls(Consumer<Callback> request) {
    return loop -> {
      Callback callback =
          new Callback() {
            @Override
            public void counted(long value) {
              loop.completed();
            }

            @Override
            public void failed(String reason) {
              loop.failed(reason);
            }
          };
      return () -> request.accept(callback);
    };
  }

  /**
   * Waits for a leader.
   *
   * @throws IllegalStateException if there is none after half a minute
   */
  static <T> T awaitLeader(Collection<T> members, Predicate<T> leads) {
    long begin = System.nanoTime();
    while (System.nanoTime() - begin < TimeUnit.SECONDS.toNanos(30)) {
      for (T member : members) {
        if (leads.test(member)) {
          return member;
        }
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
    throw new IllegalStateException("no leader among " + members);
  }
}
