package io.ashlar.storage.lsm.spi;

/** Implements {@link PrefixExtractor#fixedLength}. */
record FixedLengthPrefix(int bytes) implements PrefixExtractor {
  FixedLengthPrefix {
    if (bytes < 1) {
      throw new IllegalArgumentException("bytes=" + bytes + ", must be >= 1");
    }
  }

  @Override
  public String name() {
    return "ashlar.fixedLength." + bytes;
  }

  @Override
  public int prefixLength(byte[] key, int offset, int length) {
    return length >= bytes ? bytes : NO_PREFIX;
  }
}
