package io.ashlar.storage.lsm.tool;

import io.ashlar.storage.log.codec.CodecNote;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Either kind of store, as named collections of encoded entries. It changes no file. */
interface StoreReader extends AutoCloseable {
  /**
   * An entry, which is valid during the call that receives it.
   *
   * @param value reads the value, which a count does not need
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Entry(byte[] key, Supplier<byte[]> value, Optional<Instant> expiresAt) {}

  /** Returns the names that have entries, in order. */
  List<String> names();

  /** Returns what is known about the codecs of a name. */
  CodecNote note(String name);

  /** Passes the entries whose keys have a prefix to a visitor, in order, until it returns false. */
  void scan(String name, byte[] prefix, Predicate<Entry> visitor);

  /** Does the same, but omits the entries that another name has too. */
  default void scanUnshared(String name, byte[] prefix, Predicate<Entry> visitor) {
    scan(name, prefix, visitor);
  }

  /** Returns whether a name can be scanned. */
  default boolean has(String name) {
    return names().contains(name);
  }

  @Override
  void close();

  static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }
}
