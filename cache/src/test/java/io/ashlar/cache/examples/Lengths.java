package io.ashlar.cache.examples;

// snippet: lengths-program
import io.ashlar.cache.Cache;
import java.time.Duration;

class Lengths {
  public static void main(String[] arguments) {
    Cache<String, Integer> lengths =
        Cache.builder()
            .maximumSize(10_000)
            .expireAfterWrite(Duration.ofMinutes(5))
            .build((String word) -> word.length());
    System.out.println(lengths.get("ashlar")); // 6: a miss, which calls the loader
    System.out.println(lengths.get("ashlar")); // 6: a hit
  }
}
// end
