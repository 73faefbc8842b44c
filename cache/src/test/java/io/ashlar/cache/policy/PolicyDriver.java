package io.ashlar.cache.policy;

import java.util.ArrayList;
import java.util.List;

/** The simplest owner of a policy: a list of keys, whose indexes are the ids. */
final class PolicyDriver {
  final List<Long> keys = new ArrayList<>();
  final List<Long> evicted = new ArrayList<>();
  final EvictionPolicy policy;
  private final int capacity;

  PolicyDriver(PolicyFactory factory, int capacity) {
    this.policy = factory.create(capacity);
    this.capacity = capacity;
  }

  PolicyDriver request(long... requested) {
    for (long key : requested) {
      isHit(key);
    }
    return this;
  }

  /** Requests a key, and adds it if it is absent. */
  boolean isHit(long key) {
    int id = keys.indexOf(key);
    if (id >= 0) {
      policy.use(id);
      return true;
    }
    policy.prepare(key);
    if (keys.size() < capacity) {
      id = keys.size();
      keys.add(key);
    } else {
      id = policy.evict();
      evicted.add(keys.set(id, key));
    }
    policy.add(id, key, 1);
    return false;
  }
}
