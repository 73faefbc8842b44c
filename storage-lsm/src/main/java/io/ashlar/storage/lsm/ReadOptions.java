package io.ashlar.storage.lsm;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of an iterator: its key range, and whether it fills the cache. Immutable. Each method
 * returns new options.
 *
 * <pre>{@code
 * ReadOptions.ofDefaults().from(first).to(last).fillCache(false)
 * }</pre>
 */
public final class ReadOptions {
  private static final ReadOptions DEFAULTS =
      new ReadOptions(
          /* from= */ null,
          /* to= */ null,
          /* prefix= */ null,
          /* isPrefixExact= */ false,
          /* fillCache= */ true);

  private final byte @Nullable [] from;
  private final byte @Nullable [] to;
  private final byte @Nullable [] prefix;
  private final boolean isPrefixExact;
  private final boolean fillCache;

  private ReadOptions(
      byte @Nullable [] from,
      byte @Nullable [] to,
      byte @Nullable [] prefix,
      boolean isPrefixExact,
      boolean fillCache) {
    this.from = from;
    this.to = to;
    this.prefix = prefix;
    this.isPrefixExact = isPrefixExact;
    this.fillCache = fillCache;
  }

  /**
   * Returns the default options.
   *
   * @return options without bounds that fill the cache
   */
  public static ReadOptions ofDefaults() {
    return DEFAULTS;
  }

  /**
   * Sets the lower bound.
   *
   * @param key the first key to include; copied
   * @return new options
   */
  public ReadOptions from(byte[] key) {
    return new ReadOptions(key.clone(), to, prefix, isPrefixExact, fillCache);
  }

  /**
   * Sets the upper bound.
   *
   * @param key the first key to exclude; copied
   * @return new options
   */
  public ReadOptions to(byte[] key) {
    return new ReadOptions(from, key.clone(), prefix, isPrefixExact, fillCache);
  }

  /**
   * Restricts the iterator to the keys that begin with some bytes. Requires the store's default
   * comparator, which sorts such keys next to each other. This scan uses no Bloom filter, unlike
   * one with {@link #exactPrefix}, which it replaces.
   *
   * @param prefix the prefix; copied
   * @return new options
   */
  public ReadOptions prefix(byte[] prefix) {
    return new ReadOptions(from, to, prefix.clone(), /* isPrefixExact= */ false, fillCache);
  }

  /**
   * Restricts the iterator to the keys in which the store's {@linkplain
   * LsmOptionsBuilder#prefixExtractor extractor} finds exactly this prefix. The iterator then skips
   * the memtables and tables whose Bloom filters exclude the prefix, and returns the same keys as
   * it would without filters. Replaces {@link #prefix}.
   *
   * <p>A key that begins with these bytes, but has a longer or shorter prefix, is left out, but the
   * iterator has to pass over it. Let prefixes end with a separator, or exclude such keys with
   * {@link #from} and {@link #to}. With a custom comparator, always set these bounds, because the
   * store cannot know where the keys of a prefix are.
   *
   * @param prefix the prefix; copied
   * @return new options, which a store without an extractor rejects
   */
  public ReadOptions exactPrefix(byte[] prefix) {
    return new ReadOptions(from, to, prefix.clone(), /* isPrefixExact= */ true, fillCache);
  }

  /**
   * Sets whether blocks that are read are added to the cache. Turn it off for a scan of all data,
   * to keep the cache for keys that are read repeatedly.
   *
   * @param fill default: true
   * @return new options
   */
  public ReadOptions fillCache(boolean fill) {
    return new ReadOptions(from, to, prefix, isPrefixExact, fill);
  }

  /** Returns the greater of the two lower bounds, in unsigned order. */
  byte @Nullable [] lowerBound() {
    if (from == null || (prefix != null && Arrays.compareUnsigned(prefix, from) > 0)) {
      return prefix;
    }
    return from;
  }

  /** Returns the lesser of the two upper bounds, in unsigned order. */
  byte @Nullable [] upperBound() {
    byte[] end = prefix == null ? null : endOf(prefix);
    if (to == null || (end != null && Arrays.compareUnsigned(end, to) < 0)) {
      return end;
    }
    return to;
  }

  /**
   * Returns the first key after all keys with a prefix. Returns null if there is no such key,
   * because the prefix is empty or consists only of 0xFF bytes.
   */
  static byte @Nullable [] endOf(byte[] prefix) {
    int length = prefix.length;
    while (length > 0 && prefix[length - 1] == (byte) 0xFF) {
      length--;
    }
    if (length == 0) {
      return null;
    }
    byte[] end = Arrays.copyOf(prefix, length);
    end[length - 1]++;
    return end;
  }

  boolean hasPrefix() {
    return prefix != null;
  }

  /** Returns the prefix of {@link #exactPrefix}, or null. */
  byte @Nullable [] exactPrefixOrNull() {
    return isPrefixExact ? prefix : null;
  }

  ReadOptions withoutPrefix() {
    return new ReadOptions(from, to, null, /* isPrefixExact= */ false, fillCache);
  }

  boolean fillsCache() {
    return fillCache;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ReadOptions that
        && Arrays.equals(from, that.from)
        && Arrays.equals(to, that.to)
        && Arrays.equals(prefix, that.prefix)
        && isPrefixExact == that.isPrefixExact
        && fillCache == that.fillCache;
  }

  @Override
  public int hashCode() {
    return Objects.hash(
        Arrays.hashCode(from),
        Arrays.hashCode(to),
        Arrays.hashCode(prefix),
        isPrefixExact,
        fillCache);
  }

  @Override
  public String toString() {
    return "ReadOptions[from="
        + Arrays.toString(from)
        + ", to="
        + Arrays.toString(to)
        + (isPrefixExact ? ", exactPrefix=" : ", prefix=")
        + Arrays.toString(prefix)
        + ", fillCache="
        + fillCache
        + "]";
  }
}
