package io.ashlar.testkit.files;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts every operation before it takes effect, in order to count it, notify the listeners and
 * select the faults to inject. Guarded by the file system's lock, which every caller holds.
 */
final class OperationInterceptor {
  private final ReentrantLock lock;
  private final LongConsumer sleeper;
  private final FaultPlan faults = new FaultPlan();
  private final List<Consumer<? super FileOperation>> listeners = new ArrayList<>();
  private final Map<OperationKind, Long> counts = new EnumMap<>(OperationKind.class);
  private long operations;
  private boolean notifying;
  private @Nullable FileOperation last;

  OperationInterceptor(ReentrantLock lock, LongConsumer sleeper) {
    this.lock = lock;
    this.sleeper = sleeper;
  }

  FaultPlan faults() {
    return faults;
  }

  void addListener(Consumer<? super FileOperation> listener) {
    listeners.add(listener);
  }

  /** Returns the operation that the holder of the lock has announced, if any, and forgets it. */
  @Nullable FileOperation takeLast() {
    FileOperation taken = last;
    last = null;
    return taken;
  }

  long count() {
    return operations;
  }

  long count(OperationKind kind) {
    return counts.getOrDefault(kind, 0L);
  }

  /**
   * Counts an operation, notifies the listeners and returns the faults to inject. The lock is
   * released during an injected delay. The caller applies errors and interrupts, because their
   * effect depends on the operation.
   */
  FaultPlan.Outcome announce(
      OperationKind kind, String path, @Nullable String target, long position, long length) {
    if (notifying) {
      throw new IllegalStateException(
          kind + " " + path + ": a listener must not operate on the file system it listens to");
    }
    operations++;
    counts.merge(kind, 1L, Long::sum);
    FileOperation operation = new FileOperation(operations, kind, path, target, position, length);
    FaultPlan.Outcome outcome;
    notifying = true;
    try {
      for (int i = 0; i < listeners.size(); i++) {
        listeners.get(i).accept(operation);
      }
      outcome = faults.decide(operation);
    } finally {
      notifying = false;
    }
    if (outcome.delayNanos() > 0) {
      lock.unlock();
      try {
        sleeper.accept(outcome.delayNanos());
      } finally {
        lock.lock();
      }
    }
    last = operation;
    if (kind != OperationKind.WRITE) {
      outcome.throwIfOutOfMemory();
    }
    return outcome;
  }
}
