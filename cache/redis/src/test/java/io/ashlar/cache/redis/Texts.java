package io.ashlar.cache.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A codec for string keys and values. */
class Texts implements CacheCodec<String, String> {
  /** A key that cannot be encoded. */
  static final String WITHOUT_BYTES = "without bytes";

  /** A value that cannot be decoded. */
  static final String UNREADABLE = "written by an older version";

  @Override
  public byte[] encodeKey(String key) {
    if (key.equals(WITHOUT_BYTES)) {
      throw new IllegalArgumentException(key);
    }
    return key.getBytes(UTF_8);
  }

  @Override
  public String decodeKey(byte[] bytes) {
    return new String(bytes, UTF_8);
  }

  @Override
  public byte[] encodeValue(String value) {
    return value.getBytes(UTF_8);
  }

  @Override
  public String decodeValue(byte[] bytes) {
    String value = new String(bytes, UTF_8);
    if (value.equals(UNREADABLE)) {
      throw new IllegalArgumentException(value);
    }
    return value;
  }
}
