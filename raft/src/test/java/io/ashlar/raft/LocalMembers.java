package io.ashlar.raft;

import io.ashlar.testkit.process.FreePorts;
import java.util.stream.Stream;

/** Addresses of members on this machine. */
public final class LocalMembers {
  private LocalMembers() {}

  /** Returns members with the given names at ports that are free now. */
  public static String[] members(String... names) {
    return Stream.of(names)
        .map(name -> name + "=localhost:" + FreePorts.next())
        .toArray(String[]::new);
  }
}
