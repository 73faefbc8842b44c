package io.ashlar.benchmarks.suites.lsm;

import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.ThreadParams;

/** The requests of a thread, and its reused arrays. */
@State(Scope.Thread)
public class Requests {
  final byte[] key = new byte[Entries.KEY_BYTES];
  final byte[] value = new byte[Entries.VALUE_BYTES];
  SplittableRandom random = new SplittableRandom();

  /** Begins with other requests than the other threads. */
  @Setup
  public void start(ThreadParams thread) {
    random = new SplittableRandom(thread.getThreadIndex());
  }

  /** Writes a random one of the first keys into the reused array and returns it. */
  byte[] nextKey(int keys) {
    return Entries.key(random.nextInt(keys), key);
  }
}
