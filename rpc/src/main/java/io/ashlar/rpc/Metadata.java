package io.ashlar.rpc;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.resilience.shedding.Criticality;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Short texts by key that travel with a call: a token, a tenant, a criticality.
 *
 * <pre>{@code
 * Metadata metadata = Metadata.empty().with("tenant", "acme");
 * }</pre>
 *
 * <p>Keep and reuse an object for many calls: it is encoded once. Immutable and thread-safe.
 */
public final class Metadata {
  /** The most bytes that the metadata of a call may have. */
  static final int MOST_BYTES = 1 << 13;

  private static final String CRITICALITY = "criticality";
  private static final Criticality[] CLASSES = Criticality.values();
  private static final Metadata EMPTY = new Metadata(Map.of(), new byte[0]);

  private final Map<String, String> entries;

  /** The entries as they are sent, without their length. */
  private final byte[] encoded;

  private Metadata(Map<String, String> entries, byte[] encoded) {
    this.entries = entries;
    this.encoded = encoded;
  }

  /**
   * Returns metadata without entries.
   *
   * @return the same object each time
   */
  public static Metadata empty() {
    return EMPTY;
  }

  /**
   * Returns these metadata with another entry.
   *
   * @param key lower-case letters, digits, hyphens, dots and underscores; replaces an entry with
   *     the same key
   * @param value text without control characters
   * @return new metadata
   * @throws IllegalArgumentException if a character is not allowed, or if the whole exceeds 8 KiB
   */
  public Metadata with(String key, String value) {
    if (!isKey(key)) {
      throw new IllegalArgumentException("key=\"" + key + "\", allowed are a-z, 0-9, -, . and _");
    }
    if (value.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("the value of " + key + " has a control character");
    }
    Map<String, String> all = new LinkedHashMap<>(entries);
    all.put(key, value);
    ByteOutput out = new ByteOutput(encoded.length + key.length() + value.length() + 4);
    all.forEach((name, text) -> {
      out.writeText(name);
      out.writeText(text);
    });
    if (out.size() > MOST_BYTES) {
      throw new IllegalArgumentException(
          "the metadata have " + out.size() + " bytes, allowed are " + MOST_BYTES);
    }
    return new Metadata(all, out.toByteArray());
  }

  /**
   * Returns these metadata with the importance of the call. An overloaded server with a {@linkplain
   * RpcServerBuilder#shedder load shedder} serves critical calls first. The calls that a handler
   * makes are as important as its own one, unless they have a criticality themselves.
   *
   * @param criticality replaces an earlier one
   * @return new metadata
   * @throws IllegalArgumentException if the whole exceeds 8 KiB
   */
  public Metadata with(Criticality criticality) {
    return with(CRITICALITY, criticality.name().toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the importance of the call.
   *
   * @return {@link Criticality#NORMAL} if there is none or an unknown one
   */
  public Criticality criticality() {
    String name = entries.get(CRITICALITY);
    for (Criticality each : CLASSES) {
      if (each.name().equalsIgnoreCase(name)) {
        return each;
      }
    }
    return Criticality.NORMAL;
  }

  /** Adds the criticality of the call that this one is made for, unless it has one of its own. */
  Metadata within(Metadata outer) {
    return outer.entries.containsKey(CRITICALITY) && !entries.containsKey(CRITICALITY)
        ? with(outer.criticality())
        : this;
  }

  private static boolean isKey(String key) {
    return !key.isEmpty()
        && key.chars()
            .allMatch(c ->
                (c >= 'a' && c <= 'z')
                    || (c >= '0' && c <= '9')
                    || c == '-'
                    || c == '.'
                    || c == '_');
  }

  /**
   * Returns a value.
   *
   * @param key the key
   * @return the value, or null if there is none
   */
  public @Nullable String get(String key) {
    return entries.get(Objects.requireNonNull(key, "key"));
  }

  /**
   * Returns all entries.
   *
   * @return an unmodifiable map in the order in which the keys were added
   */
  public Map<String, String> asMap() {
    return Collections.unmodifiableMap(entries);
  }

  boolean isEmpty() {
    return encoded.length == 0;
  }

  void write(ByteOutput out) {
    out.writeVarint(encoded.length);
    out.writeBytes(encoded, 0, encoded.length);
  }

  /**
   * Reads metadata. The length is checked before anything is copied.
   *
   * @param in moved behind the metadata
   * @param previous returned if its bytes are the same, as they usually are for the calls of one
   *     connection
   */
  static Metadata read(ByteInput in, Metadata previous) {
    long length = in.readVarint();
    if (length < 0 || length > MOST_BYTES || length > in.remaining()) {
      throw new CodecException("the metadata have " + length + " bytes, allowed are " + MOST_BYTES);
    }
    int start = in.position();
    int end = start + (int) length;
    if (Arrays.equals(in.array(), start, end, previous.encoded, 0, previous.encoded.length)) {
      in.skip((int) length);
      return previous;
    }
    ByteInput own = new ByteInput(in.array(), start, (int) length);
    Map<String, String> entries = new LinkedHashMap<>();
    while (own.remaining() > 0) {
      String key = own.readText();
      String value = own.readText();
      if (key == null || value == null || !isKey(key)) {
        throw new CodecException("the metadata have an invalid entry");
      }
      entries.put(key, value);
    }
    in.skip((int) length);
    return new Metadata(entries, Arrays.copyOfRange(in.array(), start, end));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Metadata metadata && entries.equals(metadata.entries);
  }

  @Override
  public int hashCode() {
    return entries.hashCode();
  }

  /** Returns the keys only, because values can be secret. */
  @Override
  public String toString() {
    return "Metadata" + entries.keySet();
  }
}
