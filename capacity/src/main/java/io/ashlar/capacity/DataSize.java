package io.ashlar.capacity;

import io.ashlar.capacity.internal.Checks;
import io.ashlar.capacity.internal.NumberFormatter;
import java.math.BigDecimal;
import java.time.Duration;

/**
 * An amount of data, which remembers whether it was given in decimal or binary units. Two sizes are
 * equal if they have the same number of bytes and are both decimal or both binary; {@link
 * #compareTo} looks at the bytes alone.
 *
 * <p>Immutable. A whole number of bytes is exact up to 9 PB. Other results are rounded to about 16
 * digits.
 */
public final class DataSize implements Comparable<DataSize> {
  private final double bytes;
  private final boolean binary;

  private DataSize(double bytes, boolean binary) {
    this.bytes = Checks.notNegative("bytes", bytes);
    this.binary = binary;
  }

  /**
   * Creates a size.
   *
   * @param amount how many units, finite and not negative
   * @param unit the unit
   * @return the size
   * @throws IllegalArgumentException if the amount is out of range
   */
  public static DataSize of(double amount, DataUnit unit) {
    // In decimal arithmetic, because 4.1 * 1e6 is not 4,100,000 in binary floating point.
    BigDecimal exact = BigDecimal.valueOf(Checks.notNegative("amount", amount));
    return new DataSize(
        exact.multiply(new BigDecimal(unit.bytes())).doubleValue(), unit.isBinary());
  }

  /**
   * {@return a size in kilobytes of 1,000 bytes}
   *
   * @param amount finite and not negative
   * @throws IllegalArgumentException if the amount is out of range
   */
  public static DataSize kilobytes(double amount) {
    return of(amount, DataUnit.KILOBYTE);
  }

  /**
   * {@return a size in megabytes of 10<sup>6</sup> bytes}
   *
   * @param amount finite and not negative
   * @throws IllegalArgumentException if the amount is out of range
   */
  public static DataSize megabytes(double amount) {
    return of(amount, DataUnit.MEGABYTE);
  }

  /**
   * {@return a size in gigabytes of 10<sup>9</sup> bytes}
   *
   * @param amount finite and not negative
   * @throws IllegalArgumentException if the amount is out of range
   */
  public static DataSize gigabytes(double amount) {
    return of(amount, DataUnit.GIGABYTE);
  }

  /**
   * {@return a size in terabytes of 10<sup>12</sup> bytes}
   *
   * @param amount finite and not negative
   * @throws IllegalArgumentException if the amount is out of range
   */
  public static DataSize terabytes(double amount) {
    return of(amount, DataUnit.TERABYTE);
  }

  /**
   * {@return a size in petabytes of 10<sup>15</sup> bytes}
   *
   * @param amount finite and not negative
   * @throws IllegalArgumentException if the amount is out of range
   */
  public static DataSize petabytes(double amount) {
    return of(amount, DataUnit.PETABYTE);
  }

  /** {@return the size in bytes} */
  public double bytes() {
    return bytes;
  }

  /**
   * Converts the size.
   *
   * @param unit decimal or binary
   * @return the size in the given unit
   */
  public double in(DataUnit unit) {
    return bytes / unit.bytes();
  }

  /**
   * Adds a size.
   *
   * @param other the size to add
   * @return the sum, in binary units only if both are
   */
  public DataSize plus(DataSize other) {
    return new DataSize(bytes + other.bytes, binary && other.binary);
  }

  /**
   * Multiplies the size.
   *
   * @param factor finite and not negative
   * @return the product
   */
  public DataSize times(double factor) {
    return new DataSize(bytes * Checks.notNegative("factor", factor), binary);
  }

  /**
   * Returns the bandwidth needed for transfers of this size at the given rate.
   *
   * @param transfers the transfer rate
   * @return the bandwidth
   */
  public DataRate times(Rate transfers) {
    return DataRate.ofBytesPerSecond(bytes * transfers.perSecond());
  }

  /**
   * Returns the bandwidth needed to transfer this amount of data in the given time.
   *
   * @param time above zero
   * @return the bandwidth
   */
  public DataRate per(Duration time) {
    return DataRate.ofBytesPerSecond(bytes / Rate.seconds(time));
  }

  /**
   * Divides by a size.
   *
   * @param part above zero
   * @return the ratio of this size to {@code part}, not rounded
   */
  public double dividedBy(DataSize part) {
    return bytes / Checks.positive("part", part.bytes);
  }

  @Override
  public int compareTo(DataSize other) {
    return Double.compare(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof DataSize that && bytes == that.bytes && binary == that.binary;
  }

  @Override
  public int hashCode() {
    return Double.hashCode(bytes) * 31 + Boolean.hashCode(binary);
  }

  /**
   * {@return the size in the largest decimal or binary unit that does not exceed it, such as {@code
   * 29.2 PB}}
   */
  @Override
  public String toString() {
    return NumberFormatter.bytes(bytes, binary);
  }
}
