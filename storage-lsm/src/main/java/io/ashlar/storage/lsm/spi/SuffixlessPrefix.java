package io.ashlar.storage.lsm.spi;

/** Implements {@link PrefixExtractor#withoutSuffix}. */
record SuffixlessPrefix(int bytes) implements PrefixExtractor {
  SuffixlessPrefix {
    if (bytes < 1) {
      throw new IllegalArgumentException("bytes=" + bytes + ", must be >= 1");
    }
  }

  @Override
  public String name() {
    return "ashlar.withoutSuffix." + bytes;
  }

  @Override
  public int prefixLength(byte[] key, int offset, int length) {
    return length >= bytes ? length - bytes : NO_PREFIX;
  }
}
