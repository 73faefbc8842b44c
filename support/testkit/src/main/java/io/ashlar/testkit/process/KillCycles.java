package io.ashlar.testkit.process;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * Tests crash recovery by repeatedly killing a process while it writes. Each cycle starts a child
 * JVM on the same files, waits for it to acknowledge some writes, kills it, and checks that every
 * write acknowledged so far has survived.
 *
 * <p>The child is a main class that opens its store (recovering it), and then writes in an endless
 * loop, printing one line for each write <em>after</em> the store has reported it as durable. Each
 * cycle waits for a random number of acknowledgements. The exact point of the kill depends on the
 * operating system's scheduling.
 *
 * <p>Immutable; a run blocks the calling thread.
 */
public final class KillCycles {
  private final ChildJvm.Builder child;
  private final int cycles;
  private final int minAcknowledgements;
  private final int maxAcknowledgements;
  private final RandomGenerator random;

  private KillCycles(Builder builder) {
    child = builder.child;
    cycles = builder.cycles;
    minAcknowledgements = builder.minAcknowledgements;
    maxAcknowledgements = builder.maxAcknowledgements;
    random = builder.random;
  }

  /**
   * {@return a builder of a run, with the default options}
   *
   * @param child the writer; started once in each cycle
   * @param random decides after how many acknowledgements it is killed
   */
  public static Builder builder(ChildJvm.Builder child, RandomGenerator random) {
    return new Builder(child, random);
  }

  /**
   * Runs all cycles.
   *
   * @param check called after each kill, when no child runs
   * @return the lines that were acknowledged in all cycles, in order
   * @throws AssertionError if a check fails; the message names the cycle
   * @throws ChildProcessException if a child ends by itself, even after it has acknowledged enough,
   *     or acknowledges too few lines within its time limit
   */
  public List<String> run(Check check) {
    List<String> acknowledged = new ArrayList<>();
    for (int cycle = 1; cycle <= cycles; cycle++) {
      int enough = random.nextInt(minAcknowledgements, maxAcknowledgements + 1);
      try (ChildJvm writer = child.start()) {
        writer.awaitAcknowledged(enough);
        writer.killWhileItRuns();
        acknowledged.addAll(writer.acknowledged());
      }
      try {
        check.afterKill(List.copyOf(acknowledged));
      } catch (Throwable e) {
        throw new AssertionError(
            "after kill "
                + cycle
                + " of "
                + cycles
                + ", with "
                + acknowledged.size()
                + " writes acknowledged: "
                + e.getMessage(),
            e);
      }
    }
    return acknowledged;
  }

  /** Verifies the files after each kill. */
  @FunctionalInterface
  public interface Check {
    /**
     * Checks the files.
     *
     * @param acknowledged all lines acknowledged since the first cycle, in order
     * @throws Exception if the check fails; it may also throw an {@link AssertionError}
     */
    void afterKill(List<String> acknowledged) throws Exception;
  }

  /** Builds {@link KillCycles}. Not thread-safe. */
  public static final class Builder {
    private final ChildJvm.Builder child;
    private final RandomGenerator random;
    private int cycles = 10;
    private int minAcknowledgements = 100;
    private int maxAcknowledgements = 300;

    private Builder(ChildJvm.Builder child, RandomGenerator random) {
      this.child = Objects.requireNonNull(child, "child");
      this.random = Objects.requireNonNull(random, "random");
    }

    /**
     * Sets how often the child is killed; default 10.
     *
     * @param count at least 1
     * @return this builder
     */
    public Builder cycles(int count) {
      if (count < 1) {
        throw new IllegalArgumentException("cycles=" + count + ", must be >= 1");
      }
      this.cycles = count;
      return this;
    }

    /**
     * Sets after how many acknowledgements of a cycle the child is killed; default 100 to 300.
     *
     * @param min at least 0
     * @param max at least {@code min}
     * @return this builder
     */
    public Builder acknowledgements(int min, int max) {
      if (min < 0 || max < min || max == Integer.MAX_VALUE) {
        throw new IllegalArgumentException(
            "min=" + min + ", max=" + max + ", must be 0 <= min <= max < 2^31 - 1");
      }
      this.minAcknowledgements = min;
      this.maxAcknowledgements = max;
      return this;
    }

    /** {@return the run} */
    public KillCycles build() {
      return new KillCycles(this);
    }
  }
}
