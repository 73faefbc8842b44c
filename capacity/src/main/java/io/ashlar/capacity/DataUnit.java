package io.ashlar.capacity;

/**
 * A unit of data. Decimal units count in thousands, binary ones in 1,024s: a GiB is 7.4% more than
 * a GB, a PiB 12.6% more than a PB.
 */
public enum DataUnit {
  /** One byte, eight bits. */
  BYTE("B", 1, /* binary= */ false),
  /** 10^3 bytes. */
  KILOBYTE("kB", 1e3, /* binary= */ false),
  /** 10^6 bytes. */
  MEGABYTE("MB", 1e6, /* binary= */ false),
  /** 10^9 bytes. */
  GIGABYTE("GB", 1e9, /* binary= */ false),
  /** 10^12 bytes. */
  TERABYTE("TB", 1e12, /* binary= */ false),
  /** 10^15 bytes. */
  PETABYTE("PB", 1e15, /* binary= */ false),
  /** 10^18 bytes. */
  EXABYTE("EB", 1e18, /* binary= */ false),
  /** 2^10 bytes. */
  KIBIBYTE("KiB", 0x1p10, /* binary= */ true),
  /** 2^20 bytes. */
  MEBIBYTE("MiB", 0x1p20, /* binary= */ true),
  /** 2^30 bytes. */
  GIBIBYTE("GiB", 0x1p30, /* binary= */ true),
  /** 2^40 bytes. */
  TEBIBYTE("TiB", 0x1p40, /* binary= */ true),
  /** 2^50 bytes. */
  PEBIBYTE("PiB", 0x1p50, /* binary= */ true),
  /** 2^60 bytes. */
  EXBIBYTE("EiB", 0x1p60, /* binary= */ true);

  private final String symbol;
  private final double bytes;
  private final boolean binary;

  DataUnit(String symbol, double bytes, boolean binary) {
    this.symbol = symbol;
    this.bytes = bytes;
    this.binary = binary;
  }

  /** {@return the symbol, for example {@code GiB}} */
  public String symbol() {
    return symbol;
  }

  /** {@return the number of bytes in one unit} */
  public double bytes() {
    return bytes;
  }

  /** {@return whether the unit is a power of 1,024} This is false for {@link #BYTE}. */
  public boolean isBinary() {
    return binary;
  }
}
