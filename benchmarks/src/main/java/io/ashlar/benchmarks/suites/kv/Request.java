package io.ashlar.benchmarks.suites.kv;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** A kind of request. Each one is about any entry. */
enum Request {
  PUT(1, false),
  GET(0, false),
  MIXED(0.5, false),
  PUT_LARGE(1, true),
  GET_LARGE(0, true);

  private final double shareOfPuts;
  private final boolean isLarge;

  Request(double shareOfPuts, boolean isLarge) {
    this.shareOfPuts = shareOfPuts;
    this.isLarge = isLarge;
  }

  /** Starts the request. */
  CompletableFuture<?> begin(StoreNode node) {
    int number = anyEntry();
    return isPut() ? node.put(Entries.key(number), value(number)) : node.get(Entries.key(number));
  }

  /** Makes the request and waits for its end. */
  void make(StoreNode node) {
    int number = anyEntry();
    if (isPut()) {
      node.putAndWait(Entries.key(number), value(number));
    } else if (node.getAndWait(Entries.key(number)) == null) {
      throw new AssertionError("an entry is missing");
    }
  }

  private boolean isPut() {
    return ThreadLocalRandom.current().nextDouble() < shareOfPuts;
  }

  private int anyEntry() {
    return isLarge ? Entries.any() % Entries.LARGE_COUNT : Entries.any();
  }

  private byte[] value(int number) {
    return isLarge ? Entries.LARGE_VALUE : Entries.value(number);
  }
}
