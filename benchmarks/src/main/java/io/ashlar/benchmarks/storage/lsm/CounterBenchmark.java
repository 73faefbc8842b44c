package io.ashlar.benchmarks.storage.lsm;

import io.ashlar.benchmarks.storage.FilledStore;
import io.ashlar.benchmarks.storage.StoreBenchmark;
import io.ashlar.benchmarks.storage.adapter.VersionedStore;

/** Increments among 100,000 counters of eight bytes. No store waits for an fsync. */
@SuppressWarnings("NullAway.Init") // JMH calls the setup method of the subclass.
public abstract class CounterBenchmark extends StoreBenchmark {
  static final int COUNTERS = 100_000;
  static final byte[] ONE = VersionedStore.counter(1);

  VersionedStore store;

  /** Opens and fills the store. The setup method of a subclass calls this. */
  final void fill(String library) throws Exception {
    filled = new FilledStore(library, 0, false, 256);
    store = (VersionedStore) filled.store();
    for (int number = 0; number < COUNTERS; number++) {
      store.put(FilledStore.key(number), ONE);
    }
    store.settle();
  }
}
