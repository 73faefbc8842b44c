package io.ashlar.resilience.collapse;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One call for several keys.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
@FunctionalInterface
public interface BatchCall<K, V extends @Nullable Object> {
  /**
   * Returns the results for several keys.
   *
   * @param keys different keys, in the order in which they were first requested
   * @return the results by key; if the stage fails, all requests fail
   * @throws Exception if all requests fail
   */
  CompletionStage<Map<K, BatchResult<V>>> call(List<K> keys) throws Exception;
}
