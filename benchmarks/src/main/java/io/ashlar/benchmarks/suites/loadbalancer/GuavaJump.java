package io.ashlar.benchmarks.suites.loadbalancer;

import com.google.common.hash.Hashing;
import java.util.function.LongToIntFunction;

/** Guava's {@code consistentHash}. */
public final class GuavaJump implements Placing {
  @Override
  public LongToIntFunction on(int nodes) {
    return key -> Hashing.consistentHash(key, nodes);
  }
}
