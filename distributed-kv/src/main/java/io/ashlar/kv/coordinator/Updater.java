package io.ashlar.kv.coordinator;

import io.ashlar.kv.version.Cell;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.CarriedContext;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Creates the updates of one bucket object, and keeps a queue for each key that has any. */
public final class Updater {
  final Coordinator coordinator;
  final Binding binding;
  final long timeToLiveMillis;

  /** Confined to the event loop. */
  private final Map<ByteBuffer, UpdateQueue> queues = new HashMap<>();

  /**
   * Creates an updater without updates.
   *
   * @param timeToLiveMillis the {@link TimeToLive} of a value that has no expiry yet
   */
  public Updater(Coordinator coordinator, Binding binding, long timeToLiveMillis) {
    this.coordinator = coordinator;
    this.binding = binding;
    this.timeToLiveMillis = timeToLiveMillis;
  }

  /**
   * Returns an update under the current thread's deadline. Called by any thread, whose context the
   * function has wherever it runs.
   *
   * @param function maps a live cell or a tombstone to a new cell without a tag
   */
  public Update newUpdate(byte[] encodedKey, UnaryOperator<Cell> function) {
    CarriedContext caller = new CarriedContext(CallContext.current());
    return new Update(this, encodedKey, cell -> caller.call(() -> function.apply(cell)));
  }

  /** Returns the queue of a key, which is created if the key has no updates. */
  UpdateQueue queueOf(byte[] key) {
    return queues.computeIfAbsent(ByteBuffer.wrap(key), _ -> new UpdateQueue(this, key));
  }

  /** Gives no further updates to a queue. It may already have a successor. */
  void retire(byte[] key, UpdateQueue queue) {
    queues.remove(ByteBuffer.wrap(key), queue);
  }
}
