package io.ashlar.cache.redis;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * A token that entitles one process to store a value that is missing from the remote level. The
 * token is stored under the key, in place of the value.
 *
 * <p>A process that misses a key and queries the source behind the cache may return with a value
 * that has changed meanwhile. So it first stores a lease in the value's place, and later replaces
 * exactly that lease. Any write or removal of the key, even a plain {@code DEL} from a shell, ends
 * the lease, and the outdated value is not stored (Nishtala et al., "Scaling Memcache at Facebook",
 * NSDI 2013, section 3.2.1). A lease consists of eight bytes with which no real value is expected
 * to begin, and 16 random bytes.
 */
final class Lease {
  /** 0x00, "lease", 0x00, 0xff: neither text nor the beginning of a common format. */
  private static final byte[] MARK = {0, 'l', 'e', 'a', 's', 'e', 0, (byte) 0xff};

  private static final int BYTES = MARK.length + 2 * Long.BYTES;

  private Lease() {}

  static byte[] next(RandomGenerator random) {
    return ByteBuffer.allocate(BYTES)
        .put(MARK)
        .putLong(random.nextLong())
        .putLong(random.nextLong())
        .array();
  }

  static boolean isLease(byte[] value) {
    return value.length == BYTES && Arrays.equals(value, 0, MARK.length, MARK, 0, MARK.length);
  }
}
