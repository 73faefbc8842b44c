package io.ashlar.benchmarks.suites.rpc;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A number of calls of which some are always in flight: each response starts the next call. */
final class CallWindow implements Consumer<byte[]> {
  private final Calling calling;
  private final AtomicInteger toStart;
  private final AtomicInteger toEnd;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  private CallWindow(Calling calling, int calls) {
    this.calling = calling;
    this.toStart = new AtomicInteger(calls);
    this.toEnd = new AtomicInteger(calls);
  }

  /** Makes calls and returns when all have been completed. */
  static void run(Calling calling, int inFlight, int calls) {
    CallWindow window = new CallWindow(calling, calls);
    for (int i = 0; i < inFlight; i++) {
      window.startNext();
    }
    window.done.join();
  }

  private void startNext() {
    if (toStart.getAndDecrement() > 0) {
      calling.call(this);
    }
  }

  @Override
  public void accept(byte[] answer) {
    if (answer.length != Calling.SIZE) {
      done.completeExceptionally(new AssertionError("the answer has " + answer.length + " bytes"));
    }
    startNext();
    if (toEnd.decrementAndGet() == 0) {
      done.complete(null);
    }
  }
}
