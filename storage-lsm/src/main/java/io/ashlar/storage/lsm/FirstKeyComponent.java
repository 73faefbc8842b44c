package io.ashlar.storage.lsm;

import io.ashlar.storage.log.codec.KeyComponentType;
import io.ashlar.storage.lsm.spi.PrefixExtractor;

/**
 * Implements {@link TypedStore#firstKeyComponent}. It reads a key from left to right and stops at
 * the end of the prefix. All keys that begin with a prefix therefore have that prefix.
 */
record FirstKeyComponent() implements PrefixExtractor {

  @Override
  public String name() {
    return "ashlar.firstKeyComponent.v1";
  }

  @Override
  public int prefixLength(byte[] key, int offset, int length) {
    int viewLength = KeySpace.viewPrefixLength(key, offset, length);
    if (viewLength < 0) {
      return NO_PREFIX;
    }
    int end = KeyComponentType.endOfComponent(key, offset + viewLength, offset + length);
    return end < 0 ? NO_PREFIX : end - offset;
  }
}
