package io.ashlar.network;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;
import java.util.function.BooleanSupplier;

/**
 * Busy-polls for a few microseconds before sleeping while responses are expected, because waking a
 * thread often takes longer than the response itself. The thread yields between polls. Confined to
 * one thread.
 */
final class SpinThenSleep implements SelectStrategy {
  private static final long SPIN_NANOS = 30_000;

  private final BooleanSupplier expecting;
  private boolean spinning;
  private long startNanos;

  SpinThenSleep(BooleanSupplier expecting) {
    this.expecting = expecting;
  }

  @Override
  @SuppressWarnings("ThreadPriorityCheck") // without another thread for the core, it only spins on
  public int calculateStrategy(IntSupplier selectNow, boolean hasTasks) throws Exception {
    boolean spins = !hasTasks && expecting.getAsBoolean();
    int ready = hasTasks || spins ? selectNow.get() : 0;
    if (!spins || ready > 0) {
      spinning = false;
      return hasTasks || ready > 0 ? ready : SELECT;
    }
    long now = System.nanoTime();
    if (!spinning) {
      spinning = true;
      startNanos = now;
    }
    if (now - startNanos < SPIN_NANOS) {
      Thread.yield();
      return CONTINUE;
    }
    spinning = false;
    return SELECT;
  }
}
