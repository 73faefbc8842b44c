package io.ashlar.benchmarks.suites.kv;

import java.util.concurrent.CompletableFuture;

/** A kind of request. Each one is about any entry. */
enum Request {
  PUT {
    @Override
    CompletableFuture<?> begin(StoreNode node) {
      int number = Entries.any();
      return node.put(Entries.key(number), Entries.value(number));
    }

    @Override
    void make(StoreNode node) {
      int number = Entries.any();
      node.putAndWait(Entries.key(number), Entries.value(number));
    }
  },

  GET {
    @Override
    CompletableFuture<?> begin(StoreNode node) {
      return node.get(Entries.key(Entries.any()));
    }

    @Override
    void make(StoreNode node) {
      if (node.getAndWait(Entries.key(Entries.any())) == null) {
        throw new AssertionError("an entry is missing");
      }
    }
  };

  /** Starts the request. */
  abstract CompletableFuture<?> begin(StoreNode node);

  /** Makes the request and waits for its end. */
  abstract void make(StoreNode node);
}
