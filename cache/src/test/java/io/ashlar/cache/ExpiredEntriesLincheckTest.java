package io.ashlar.cache;

import io.ashlar.testkit.Tier;
import java.time.Duration;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that operations on expired entries are linearizable before those entries are removed. The
 * value 0 expires as soon as it is put, and other values never expire, so the clock does not have
 * to advance. This test fails if {@code replaceExactly} does not compare.
 */
@Tag("jdk")
@Order(3)
@Param(name = "key", gen = IntGen.class, conf = "1:2")
@Param(name = "value", gen = IntGen.class, conf = "0:2")
@Tag("ci")
public class ExpiredEntriesLincheckTest {
  private static final Duration NO_TIME = Duration.ZERO;
  private static final Duration LONG = Duration.ofDays(1);

  private final LocalCache<Integer, Integer> cache =
      Cache.builder()
          .seed(1)
          .maximumSize(100)
          .ticker(() -> 0)
          .timeToLive((Integer key, Integer value) -> value == 0 ? NO_TIME : LONG)
          .build();

  @Operation
  public Integer getIfPresent(@Param(name = "key") int key) {
    return cache.getIfPresent(key);
  }

  @Operation
  public void put(@Param(name = "key") int key, @Param(name = "value") int value) {
    cache.put(key, value);
  }

  @Operation
  public Integer remove(@Param(name = "key") int key) {
    return cache.asMap().remove(key);
  }

  @Operation
  public Integer compute(@Param(name = "key") int key, @Param(name = "value") int value) {
    return cache.asMap().compute(key, (k, present) -> present == null ? value : present + 1);
  }

  @Operation
  public Integer putIfAbsent(@Param(name = "key") int key, @Param(name = "value") int value) {
    return cache.asMap().putIfAbsent(key, value);
  }

  @Test
  void isLinearizable() {
    new ModelCheckingOptions()
        .iterations(Tier.select(2, 8, 50))
        .invocationsPerIteration(Tier.select(8, 40, 3_000))
        .threads(2)
        .actorsPerThread(3)
        .check(getClass());
  }
}
