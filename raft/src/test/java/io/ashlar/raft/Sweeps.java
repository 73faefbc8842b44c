package io.ashlar.raft;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.SweepPlan;
import java.security.SecureRandom;

/** The seeds of the generated tests. */
public final class Sweeps {
  private static final long RANGE = 1L << 40;

  /** Fewer fresh seeds would sometimes miss a kind of fault, which fails a sweep. */
  private static final int MIN_FRESH_SEEDS = 12;

  private Sweeps() {}

  /**
   * Returns consecutive seeds. They begin at 1, unless {@code ashlar.seeds.skip} or {@code
   * ashlar.seeds.salt} moves them. Without either, the soak tier takes fresh ones.
   */
  public static SweepPlan seeds(int count) {
    String salt = System.getProperty("ashlar.seeds.salt");
    if (Long.getLong("ashlar.seeds.skip") != null
        || (salt == null && Tier.current() != Tier.SOAK)) {
      return SweepPlan.ofProperties(1, count);
    }
    long skip = (salt == null ? new SecureRandom() : SeededRandom.of(0).fork(salt)).nextLong(RANGE);
    System.out.println("To repeat these seeds: -Dashlar.seeds.skip=" + skip);
    return SweepPlan.ofProperties(1 + skip, Math.max(count, MIN_FRESH_SEEDS));
  }
}
