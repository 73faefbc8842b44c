package io.ashlar.benchmarks.redis;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A map of strings in Redis, with a bounded number of copies in this process. */
interface TwoLevelMap extends AutoCloseable {
  static TwoLevelMap of(String library, String uri, int localEntries) {
    return switch (library) {
      case "ashlar" -> new AshlarMap(uri, localEntries);
      case "redisson" -> new RedissonMap(uri, localEntries);
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  @Nullable String get(String key);

  void putAll(Map<String, String> entries);

  void clear();

  @Override
  void close();
}
