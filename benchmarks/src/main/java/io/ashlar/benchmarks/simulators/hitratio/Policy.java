package io.ashlar.benchmarks.simulators.hitratio;

/**
 * A simulated cache of fixed size. It receives all requests in order and returns the number of hits
 * at the end. It is public because adapters are loaded by other class loaders (see {@link
 * PeerAdapters}).
 */
public interface Policy {

  /** Processes the next requests: the first {@code count} of {@code keys}. */
  void request(Long[] keys, int count);

  /** Returns the number of hits so far. Called once, after the last request. */
  long hits();
}
