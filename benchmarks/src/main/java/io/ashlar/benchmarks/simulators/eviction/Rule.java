package io.ashlar.benchmarks.simulators.eviction;

import io.ashlar.cache.policy.AdaptiveTinyLfu;
import io.ashlar.cache.policy.Arc;
import io.ashlar.cache.policy.EvictionPolicy;
import io.ashlar.cache.policy.Lfu;
import io.ashlar.cache.policy.Lru;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.cache.policy.S3Fifo;
import io.ashlar.cache.policy.Sieve;
import io.ashlar.cache.policy.TwoQueue;
import io.ashlar.cache.policy.WTinyLfu;
import java.util.Arrays;
import java.util.stream.Collectors;

/** The rules a trace can be played under, by the names of the command line. */
@SuppressWarnings("ImmutableEnumChecker") // a constructor reference has nothing to change
enum Rule {
  ADAPTIVE("adaptive", AdaptiveTinyLfu::new),
  LRU("lru", Lru::new),
  LFU("lfu", Lfu::new),
  TWO_QUEUE("2q", TwoQueue::new),
  ARC("arc", Arc::new),
  SIEVE("sieve", Sieve::new),
  S3_FIFO("s3-fifo", S3Fifo::new),
  W_TINY_LFU("w-tinylfu", WTinyLfu::new),
  OPTIMAL("optimal", capacity -> new Clairvoyant());

  private final String label;
  private final PolicyFactory factory;

  Rule(String label, PolicyFactory factory) {
    this.label = label;
    this.factory = factory;
  }

  String label() {
    return label;
  }

  /** A new policy for one run over this trace. */
  EvictionPolicy policy(int size, long[] trace) {
    return this == OPTIMAL ? new Clairvoyant(trace) : factory.create(size);
  }

  static Rule named(String label) {
    for (Rule rule : values()) {
      if (rule.label.equalsIgnoreCase(label)) {
        return rule;
      }
    }
    throw new IllegalArgumentException(
        "policy="
            + label
            + ", must be one of "
            + Arrays.stream(values()).map(Rule::label).collect(Collectors.joining(", ")));
  }
}
