package io.ashlar.capacity;

import io.ashlar.capacity.internal.Checks;
import io.ashlar.capacity.internal.NumberFormatter;
import java.time.Duration;

/**
 * A bandwidth. Networks are sold in bits and files are measured in bytes, so each accessor names
 * its unit: the factor of eight is applied here and nowhere else.
 *
 * @param bytesPerSecond finite and not negative
 */
public record DataRate(double bytesPerSecond) implements Comparable<DataRate> {
  private static final double BITS = 8;

  /**
   * Creates a bandwidth.
   *
   * @param bytesPerSecond finite and not negative
   * @throws IllegalArgumentException if the value is out of range
   */
  public DataRate {
    bytesPerSecond = Checks.notNegative("bytesPerSecond", bytesPerSecond);
  }

  /**
   * Creates a bandwidth from bytes.
   *
   * @param bytes finite and not negative
   * @return the bandwidth
   */
  public static DataRate ofBytesPerSecond(double bytes) {
    return new DataRate(bytes);
  }

  /**
   * Creates a bandwidth from bits, as network links are sold: 1 Gbps is {@code 1e9}.
   *
   * @param bits finite and not negative
   * @return the bandwidth
   */
  public static DataRate ofBitsPerSecond(double bits) {
    return new DataRate(Checks.notNegative("bits", bits) / BITS);
  }

  /** {@return the bandwidth in bits per second} */
  public double bitsPerSecond() {
    return bytesPerSecond * BITS;
  }

  /**
   * Adds a bandwidth.
   *
   * @param other the bandwidth to add
   * @return the sum
   */
  public DataRate plus(DataRate other) {
    return new DataRate(bytesPerSecond + other.bytesPerSecond);
  }

  /**
   * Multiplies the bandwidth.
   *
   * @param factor finite and not negative
   * @return the product
   */
  public DataRate times(double factor) {
    return new DataRate(bytesPerSecond * Checks.notNegative("factor", factor));
  }

  /**
   * Returns the amount of data that is transferred in the given time.
   *
   * @param time not negative
   * @return the size, in decimal units
   */
  public DataSize times(Duration time) {
    return DataSize.of(bytesPerSecond * Rate.fraction(time), DataUnit.BYTE);
  }

  /**
   * Returns how many transfers of a size fit into the bandwidth.
   *
   * @param transfer above zero
   * @return transfers per second, without the overhead of protocols (5 to 6% for TCP over Ethernet)
   */
  public Rate dividedBy(DataSize transfer) {
    return Rate.perSecond(bytesPerSecond / Checks.positive("transfer", transfer.bytes()));
  }

  /**
   * Divides by a bandwidth.
   *
   * @param part above zero
   * @return the ratio of this bandwidth to {@code part}
   */
  public double dividedBy(DataRate part) {
    return bytesPerSecond / Checks.positive("part", part.bytesPerSecond);
  }

  @Override
  public int compareTo(DataRate other) {
    return Double.compare(bytesPerSecond, other.bytesPerSecond);
  }

  /** {@return the bandwidth in bits, such as {@code 1.5 Gbps}} */
  @Override
  public String toString() {
    return NumberFormatter.bitsPerSecond(bitsPerSecond());
  }
}
