package io.ashlar.cache.generated;

import io.ashlar.cache.Cache;
import io.ashlar.cache.Internals;
import io.ashlar.testkit.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that every single-key operation of the map view is linearizable, also while entries
 * expire, and that no function runs twice. The value 0 expires as soon as it is put, the initial
 * value when the clock advances, and other values never do.
 */
@Tag("jdk")
@Order(3)
@Param(name = "key", gen = IntGen.class, conf = "1:2")
@Param(name = "value", gen = IntGen.class, conf = "0:2")
@Tag("long")
@Tag("generated")
public class MapLincheckTest {
  private static final Duration NO_TIME = Duration.ZERO;
  private static final Duration LONG = Duration.ofDays(1);

  private static final int INITIAL = 100;

  private final AtomicLong nanos = new AtomicLong();
  private final Cache<Integer, Integer> cache =
      Internals.seededBuilder(1)
          .maximumSize(100)
          .ticker(nanos::get)
          .timeToLive((Integer key, Integer value) ->
              value == 0 ? NO_TIME : value == INITIAL ? Duration.ofNanos(1) : LONG)
          .build();

  public MapLincheckTest() {
    cache.put(1, INITIAL);
  }

  @Operation
  public void advanceClock() {
    nanos.set(1);
  }

  @Operation
  public Integer computeIfAbsent(@Param(name = "key") int key, @Param(name = "value") int value) {
    return cache.asMap().computeIfAbsent(key, same -> value);
  }

  @Operation
  public Integer computeIfPresent(@Param(name = "key") int key) {
    return cache
        .asMap()
        .computeIfPresent(key, (same, present) -> present == 2 ? null : present + 1);
  }

  @Operation
  public Integer replace(@Param(name = "key") int key, @Param(name = "value") int value) {
    return cache.asMap().replace(key, value);
  }

  @Operation
  public boolean removeValue(@Param(name = "key") int key, @Param(name = "value") int value) {
    return cache.asMap().remove(key, value);
  }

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

  /** Returns the values that the function has seen. */
  @Operation
  public List<Integer> compute(@Param(name = "key") int key, @Param(name = "value") int value) {
    List<Integer> seen = new ArrayList<>();
    cache
        .asMap()
        .compute(
            key,
            (same, present) -> {
              seen.add(present);
              return present == null ? value : present + 1;
            });
    return seen;
  }

  @Operation
  public Integer putIfAbsent(@Param(name = "key") int key, @Param(name = "value") int value) {
    return cache.asMap().putIfAbsent(key, value);
  }

  @Test
  void isLinearizable() {
    new ModelCheckingOptions()
        .iterations(Tier.select(2, 3, 100))
        .invocationsPerIteration(Tier.select(8, 40, 1_000))
        .actorsBefore(0)
        .actorsAfter(2)
        .threads(2)
        .actorsPerThread(3)
        .check(getClass());
  }
}
