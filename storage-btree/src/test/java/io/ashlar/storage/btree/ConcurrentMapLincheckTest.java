package io.ashlar.storage.btree;

import io.ashlar.testkit.Tier;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every outcome of concurrent operations must be that of some sequential order of them, neighbours
 * of a key included: seven keys in leaves of two, so that every other change splits or joins nodes.
 */
@Tag("jdk")
@Order(1)
@Param(name = "key", gen = IntGen.class, conf = "1:7")
@Tag("ci")
public class ConcurrentMapLincheckTest {
  private final ConcurrentBPlusTreeMap<Integer, Integer> map =
      new ConcurrentBPlusTreeMap<>(null, 3, 2);

  @Operation
  public @Nullable Integer get(@Param(name = "key") int key) {
    return map.get(key);
  }

  @Operation
  public @Nullable Integer put(@Param(name = "key") int key, int value) {
    return map.put(key, value);
  }

  @Operation
  public @Nullable Integer remove(@Param(name = "key") int key) {
    return map.remove(key);
  }

  @Operation
  public boolean replace(@Param(name = "key") int key, int value) {
    return map.replace(key, value, value + 1);
  }

  @Operation
  public @Nullable Integer higherKey(@Param(name = "key") int key) {
    return map.higherKey(key);
  }

  @Operation
  public @Nullable Integer lowerKey(@Param(name = "key") int key) {
    return map.lowerKey(key);
  }

  @Test
  void explainsEveryInterleavingTriedBySomeSequentialOrder() {
    new ModelCheckingOptions()
        .iterations(Tier.select(2, 10, 100))
        .invocationsPerIteration(Tier.select(12, 60, 2_000))
        .threads(2)
        .actorsPerThread(3)
        .actorsBefore(5)
        .check(getClass());
  }
}
