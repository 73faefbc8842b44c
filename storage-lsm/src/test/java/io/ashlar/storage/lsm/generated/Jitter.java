package io.ashlar.storage.lsm.generated;

import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * The bytewise order as a callback that is slow now and then, so that other threads overtake its
 * caller.
 *
 * @param onHead runs whenever the store asks for a key's head, as each insertion does
 */
record Jitter(int odds, Runnable onHead) implements KeyComparator {
  Jitter(int odds) {
    this(odds, () -> {});
  }

  @Override
  public String name() {
    return "jitter.v1";
  }

  @Override
  public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
    pause(10 * odds);
    return KeyComparator.bytewise().compare(a, aOffset, aLength, b, bOffset, bLength);
  }

  @Override
  public long head(byte[] key, int offset, int length) {
    onHead.run();
    pause(odds);
    return KeyComparator.bytewise().head(key, offset, length);
  }

  private static void pause(int odds) {
    if (ThreadLocalRandom.current().nextInt(odds) == 0) {
      LockSupport.parkNanos(ThreadLocalRandom.current().nextInt(20) == 0 ? 3_000_000 : 50_000);
    }
  }
}
