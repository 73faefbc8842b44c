package io.ashlar.benchmarks.suites.loadbalancer;

import io.ashlar.loadbalancer.hash.HashRing;
import io.ashlar.loadbalancer.hash.KeyOwner;
import io.ashlar.loadbalancer.hash.MaglevTable;
import java.util.List;
import java.util.function.LongToIntFunction;
import java.util.stream.IntStream;

/** Ashlar's placements. */
public final class AshlarPlacings {
  private AshlarPlacings() {}

  private static List<KeyOwner<Integer>> nodes(int count) {
    return IntStream.range(0, count).mapToObj(i -> new KeyOwner<>("node-" + i, 1, i)).toList();
  }

  /** A ring with 150 points for each node. */
  public static final class Ring implements Placing {
    @Override
    public LongToIntFunction on(int nodes) {
      return HashRing.of(nodes(nodes), HashRing.DEFAULT_POINTS)::ownerIndex;
    }
  }

  /** A Maglev table of 65,537 slots. */
  public static final class Maglev implements Placing {
    @Override
    public LongToIntFunction on(int nodes) {
      return MaglevTable.of(nodes(nodes), MaglevTable.DEFAULT_SLOTS)::ownerIndex;
    }
  }
}
