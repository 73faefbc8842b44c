package io.ashlar.examples.clusters;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/**
 * A replicated map on the three {@link Hosts} with an election timeout of a second, and its client.
 */
interface Contender extends AutoCloseable {
  /** How long a client retries one write. This is the default of Ashlar's client. */
  Duration WRITE_TIMEOUT = Duration.ofSeconds(10);

  String name();

  /** Returns the command line of a member. */
  List<String> command(int host, Path directory);

  /** Returns the host of the leader if all members follow it, and nothing otherwise. */
  OptionalInt undisputedLeader();

  /** Writes a value with retries, and returns whether that has succeeded. */
  boolean write();

  @Override
  void close();
}
