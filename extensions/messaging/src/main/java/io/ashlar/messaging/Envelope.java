package io.ashlar.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A message as a bus carries it: a key, headers and bytes. Immutable. */
public final class Envelope {
  /** The CloudEvents header with the message id, which is unique within its source. */
  public static final String ID = "ce_id";

  /** The CloudEvents header that names the producer. */
  public static final String SOURCE = "ce_source";

  /** The CloudEvents header that names the message type. */
  public static final String TYPE = "ce_type";

  /** The CloudEvents header with the time at which a message was written, in ISO 8601. */
  public static final String PRODUCED_AT = "ce_time";

  /** The header with the W3C trace context. */
  public static final String TRACEPARENT = "traceparent";

  private final @Nullable String key;
  private final Map<String, String> headers;
  private final byte @Nullable [] payload;

  /**
   * Creates an envelope from copies of its arguments.
   *
   * @param key messages with equal keys keep their order; null if the order does not matter
   * @param headers names and values
   * @param payload the content, or null for a {@link Tombstone}
   * @throws InvalidMessageException if the key or a header has an unpaired surrogate
   */
  public Envelope(@Nullable String key, Map<String, String> headers, byte @Nullable [] payload) {
    this.key = key;
    this.headers = Map.copyOf(headers);
    this.payload = payload == null ? null : payload.clone();
    if (key != null) {
      requireEncodable("the key", key);
    }
    this.headers.forEach((name, value) -> {
      requireEncodable("a header name", name);
      requireEncodable(name, value);
    });
  }

  /** Rejects a string in which UTF-8 would silently replace a character with a question mark. */
  static void requireEncodable(String what, String string) {
    for (int i = 0; i < string.length(); ) {
      int codePoint = string.codePointAt(i);
      if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
        throw new InvalidMessageException(
            what + " has an unpaired surrogate at index " + i + ", which UTF-8 cannot represent",
            null);
      }
      i += Character.charCount(codePoint);
    }
  }

  /** {@return the key, or null if there is none} */
  public @Nullable String key() {
    return key;
  }

  /** {@return the headers, unmodifiable} */
  public Map<String, String> headers() {
    return headers;
  }

  /** {@return a copy of the content, which is empty for a tombstone} */
  public byte[] payload() {
    return payload == null ? new byte[0] : payload.clone();
  }

  /** {@return whether the message has no value at all, as opposed to an empty one} */
  public boolean isTombstone() {
    return payload == null;
  }

  private int payloadLength() {
    return payload == null ? 0 : payload.length;
  }

  /** {@return the length of the key, the headers and the payload together, in bytes of UTF-8} */
  public long sizeBytes() {
    long size = (long) payloadLength() + (key == null ? 0 : key.getBytes(UTF_8).length);
    for (Map.Entry<String, String> header : headers.entrySet()) {
      size += header.getKey().getBytes(UTF_8).length + header.getValue().getBytes(UTF_8).length;
    }
    return size;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Envelope that
        && Objects.equals(key, that.key)
        && headers.equals(that.headers)
        && Arrays.equals(payload, that.payload);
  }

  @Override
  public int hashCode() {
    return Objects.hash(key, headers, Arrays.hashCode(payload));
  }

  @Override
  public String toString() {
    return "Envelope[key="
        + key
        + ", "
        + new TreeMap<>(headers)
        + ", "
        + payloadLength()
        + " bytes]";
  }
}
