package io.ashlar.storage.lsm.entry;

import io.ashlar.storage.lsm.spi.PrefixExtractor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store's {@link PrefixExtractor}, or the lack of one, in a form that never fails. The rule
 * runs after a write is in the log, and on keys that were written under other rules, so an
 * exception would stop the store. Thread-safe.
 */
public final class PrefixRule {
  /** The rule of a store without an extractor: no key has a prefix. */
  public static final PrefixRule NONE = new PrefixRule(null, "");

  private static final Logger LOG = LoggerFactory.getLogger(PrefixRule.class);

  private final @Nullable PrefixExtractor extractor;
  private final String name;
  private final AtomicBoolean hasLoggedFailure = new AtomicBoolean();

  private PrefixRule(@Nullable PrefixExtractor extractor, String name) {
    this.extractor = extractor;
    this.name = name;
  }

  /** Returns the rule of an extractor, whose name must not be empty. */
  public static PrefixRule of(PrefixExtractor extractor) {
    return new PrefixRule(extractor, extractor.name());
  }

  /** Returns the name that tables store, which is empty for {@link #NONE}. */
  public String name() {
    return name;
  }

  /** Returns the extractor, or null for {@link #NONE}. */
  public @Nullable PrefixExtractor extractor() {
    return extractor;
  }

  /** Returns the length of a key's prefix, or a negative number if it has none. */
  public int prefixLength(byte[] key, int offset, int length) {
    if (extractor == null) {
      return PrefixExtractor.NO_PREFIX;
    }
    try {
      int prefixLength = extractor.prefixLength(key, offset, length);
      if (prefixLength > length) {
        throw new IllegalStateException(
            "prefixLength=" + prefixLength + ", but the key has only " + length + " bytes");
      }
      return prefixLength;
    } catch (VirtualMachineError e) {
      throw e; // It does not depend on the key alone, so a filter must not be built around it.
    } catch (Throwable e) { // Kotlin also throws checked exceptions.
      if (hasLoggedFailure.compareAndSet(false, true)) {
        LOG.warn(
            "the prefix extractor {} failed on {}; such keys have no prefix",
            name,
            Printable.text(key, offset, length),
            e);
      }
      return PrefixExtractor.NO_PREFIX;
    }
  }
}
