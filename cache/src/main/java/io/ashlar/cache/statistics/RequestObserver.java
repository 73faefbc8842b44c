package io.ashlar.cache.statistics;

import io.ashlar.cache.TraceRecorder;
import org.jspecify.annotations.Nullable;

/**
 * Passes every request of a cache, hit or miss, to the miniatures that advise on its size and to
 * the recorder of its trace. A cache with neither has no observer and only pays for a null check.
 *
 * @param miniatures null if size advice is disabled
 * @param recorder null if no trace is recorded
 */
public record RequestObserver(
    @Nullable MiniatureCaches miniatures, @Nullable TraceRecorder recorder) {

  public void request(Object key) {
    if (miniatures != null) {
      miniatures.request(key.hashCode());
    }
    if (recorder != null) {
      recorder.request(key);
    }
  }
}
