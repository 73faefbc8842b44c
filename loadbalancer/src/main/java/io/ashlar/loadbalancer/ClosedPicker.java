package io.ashlar.loadbalancer;

import io.ashlar.loadbalancer.policy.Picker;
import java.util.function.IntPredicate;

/** The picker of a closed balancer. Installing it on close avoids a closed check on every pick. */
record ClosedPicker(String name) implements Picker {
  @Override
  public int pick() {
    throw new IllegalStateException("load balancer " + name + " is closed");
  }

  @Override
  public int pick(long hash, IntPredicate rejected) {
    return pick();
  }
}
