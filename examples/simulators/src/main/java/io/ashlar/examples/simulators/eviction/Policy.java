package io.ashlar.examples.simulators.eviction;

import io.ashlar.cache.policy.PolicyFactory;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A column of the table: a simulated eviction policy, the optimum, or a real cache. */
@SuppressWarnings("ImmutableEnumChecker") // a constructor reference has no state
enum Policy {
  LRU("lru", PolicyFactory.LRU),
  LFU("lfu", PolicyFactory.LFU),
  ARC("arc", PolicyFactory.ARC),
  SIEVE("sieve", PolicyFactory.SIEVE),
  S3_FIFO("s3-fifo", PolicyFactory.S3_FIFO),
  ASHLAR("ashlar", null),
  CAFFEINE("caffeine", null),
  GUAVA("guava", null),
  OPTIMAL("optimal", null);

  /** The default policies. They need no third-party cache library. */
  static final List<Policy> DEFAULTS = List.of(ASHLAR, LRU, LFU, ARC, SIEVE, S3_FIFO, OPTIMAL);

  final String label;

  /** Null for the optimum and for real caches. */
  final @Nullable PolicyFactory factory;

  Policy(String label, @Nullable PolicyFactory factory) {
    this.label = label;
    this.factory = factory;
  }

  /** Returns the constant that a name on the command line stands for, ignoring its case. */
  static Policy named(String label) {
    List<String> labels = Arrays.stream(values()).map(policy -> policy.label).toList();
    return Arrays.stream(values())
        .filter(policy -> policy.label.equalsIgnoreCase(label))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "policy=" + label + ", must be one of " + String.join(", ", labels)));
  }
}
