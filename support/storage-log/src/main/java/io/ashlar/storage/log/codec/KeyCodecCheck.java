package io.ashlar.storage.log.codec;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageCodec;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a tree or view is opened with a key codec that did not write its keys. Lookups would
 * otherwise silently find nothing.
 *
 * <p>The check decodes one stored key, so it also covers what has no {@link CodecNote}: the
 * application's own codecs, and older data. It remembers the last codec that passed for each name,
 * so that later transactions read nothing for it. Thread-safe.
 */
public final class KeyCodecCheck {
  /** Bounds the memory if names keep changing. A forgotten name is merely checked again. */
  private static final int MAX_NAMES = 1_024;

  private final Map<String, StorageCodec<?>> accepted = new ConcurrentHashMap<>();

  /** Counts the events after which a name may have keys of another codec than before. */
  private final AtomicLong changes = new AtomicLong();

  /**
   * The check of one handle of a tree. It remembers its own result, so it stays cheap however many
   * names are in use. Thread-safe.
   */
  public final class OfHandle {
    private static final long NEVER = -1;

    private final String name;
    private final StorageCodec<?> keys;
    private volatile long passedAfter = NEVER;

    private OfHandle(String name, StorageCodec<?> keys) {
      this.name = name;
      this.keys = keys;
    }

    /** Returns whether {@link #run} is known to be unnecessary. */
    public boolean hasPassed() {
      return passedAfter == changes.get();
    }

    /** Checks the codec, as {@link KeyCodecCheck#require} does. */
    public void run(Supplier<byte @Nullable []> firstKey) {
      long before = changes.get();
      StorageCodec<?> earlier = accepted.get(name);
      require(name, keys, firstKey);
      if (keys.equals(earlier) || (earlier == null && passedAfter != NEVER)) {
        passedAfter = before;
      } else if (changes.incrementAndGet() == before + 1) {
        passedAfter = before + 1; // This codec is new to the name, so the others check again.
      }
    }
  }

  /** Returns the check for a handle that is used many times. */
  public OfHandle ofHandle(String name, StorageCodec<?> keys) {
    return new OfHandle(name, keys);
  }

  /**
   * Checks a codec.
   *
   * @param firstKey reads the first key that is stored under the name, or null if there is none
   * @throws IllegalArgumentException if the codec is not for keys, or does not match the stored key
   */
  public void require(String name, StorageCodec<?> keys, Supplier<byte @Nullable []> firstKey) {
    if (keys.equals(accepted.get(name))) {
      return;
    }
    requireOrdered(name, keys);
    byte[] stored;
    try {
      stored = firstKey.get();
    } catch (CorruptionException e) {
      return; // The other entries must stay readable. A read of this one reports the corruption.
    }
    if (stored != null) {
      requireRoundTrip(name, keys, stored);
    }
    if (accepted.size() >= MAX_NAMES) {
      accepted.clear();
    }
    accepted.put(name, keys);
  }

  /** Throws an {@link IllegalArgumentException} if a codec is known to be unfit for any keys. */
  public static void requireOrdered(String name, StorageCodec<?> keys) {
    if (keys instanceof RecordValueCodec) {
      throw new IllegalArgumentException(
          "%s cannot encode the keys of '%s', because its bytes are not ordered; use StorageCodec.recordKeys"
              .formatted(keys, name));
    }
  }

  private static <K> void requireRoundTrip(String name, StorageCodec<K> keys, byte[] stored) {
    RuntimeException cause = null;
    try {
      if (Arrays.equals(keys.encode(keys.decode(stored)), stored)) {
        return;
      }
    } catch (RuntimeException e) {
      cause = e;
    }
    throw new IllegalArgumentException(
        "the first key of '%s' does not match its codec%s. Either the keys were written with another codec, or the key's constructor has become stricter than the stored key. To change a key, read the entries with the old codec and type, and copy them under a new name"
            .formatted(name, cause == null ? "" : " (" + cause.getMessage() + ")"),
        cause);
  }
}
