package io.ashlar.cache.policy;

import java.util.function.LongFunction;

/** A factory that prints the name of its policy, which a lambda would not. */
record NamedFactory(String name, LongFunction<EvictionPolicy> constructor)
    implements PolicyFactory {
  @Override
  public EvictionPolicy create(long capacity) {
    return constructor.apply(capacity);
  }

  @Override
  public String toString() {
    return name;
  }
}
