package io.ashlar.capacity;

/**
 * Typical latencies for back-of-the-envelope estimates, based on Jeff Dean's list (Building
 * Software Systems at Google, 2010) and its later revisions. They are orders of magnitude: measure
 * your own machines before you rely on one.
 */
public enum LatencyNumber {
  /** A read that hits the first-level cache. */
  L1_CACHE("L1 cache reference", 0.5),
  /** A branch that the processor guessed wrong. */
  BRANCH_MISPREDICTION("branch misprediction", 5),
  /** A read that hits the second-level cache. */
  L2_CACHE("L2 cache reference", 7),
  /** Taking and releasing a lock that no other thread holds. */
  MUTEX("uncontended lock and unlock", 25),
  /** A read from main memory. */
  MEMORY("main memory reference", 100),
  /** Sending one kilobyte over a link of 1 Gbps. */
  SEND_KILOBYTE("send 1 kB over 1 Gbps", 8_000),
  /** A random read of a solid-state disk. */
  SSD_READ("random read from an SSD", 16_000),
  /** A network round trip within a data center. */
  ROUND_TRIP("round trip in a data center", 500_000),
  /** A seek of a rotating disk. */
  DISK_SEEK("seek of a rotating disk", 10_000_000),
  /** A network round trip from California to the Netherlands and back. */
  INTERCONTINENTAL("round trip between continents", 150_000_000);

  private final String title;
  private final double nanos;

  LatencyNumber(String title, double nanos) {
    this.title = title;
    this.nanos = nanos;
  }

  /** {@return the operation's display name} */
  public String title() {
    return title;
  }

  /** {@return the time of one operation in nanoseconds} */
  public double nanos() {
    return nanos;
  }
}
