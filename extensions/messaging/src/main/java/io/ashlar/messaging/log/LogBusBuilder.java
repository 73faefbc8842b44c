package io.ashlar.messaging.log;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.format.Partitioner;
import io.ashlar.storage.log.Durability;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;

/** Builds a {@link LogBus}. Not thread-safe. */
public final class LogBusBuilder {
  private final Path directory;
  private int partitions = 4;
  private Durability durability = Durability.SYNC;
  private Duration retention = Duration.ofDays(7);
  private long retentionBytes = 1L << 30;
  private InstantSource clock = InstantSource.system();

  LogBusBuilder(Path directory) {
    this.directory = requireNonNull(directory, "directory");
  }

  /**
   * Sets the number of partitions of topics that are created by their first use.
   *
   * @param partitions from 1 to 64; 4 by default
   * @return this builder
   */
  public LogBusBuilder partitions(int partitions) {
    this.partitions = Checks.range("partitions", partitions, 1, Partitioner.MAX_PARTITIONS);
    return this;
  }

  /**
   * Sets which failures a message survives once {@code send} has returned.
   *
   * @param durability {@link Durability#SYNC} by default, because no replica can replace a lost
   *     message. With {@link Durability#OS_BUFFERED} a power loss can lose the newest ones
   * @return this builder
   */
  public LogBusBuilder durability(Durability durability) {
    if (requireNonNull(durability, "durability") == Durability.NONE) {
      throw new IllegalArgumentException("durability=NONE, must be SYNC or OS_BUFFERED");
    }
    this.durability = durability;
    return this;
  }

  /**
   * Sets the age at which messages are deleted, read or not. They may be kept up to twice as long.
   *
   * @param retention at least 1 ms; 7 days by default
   * @return this builder
   */
  public LogBusBuilder retention(Duration retention) {
    this.retention = Checks.time("retention", retention);
    return this;
  }

  /**
   * Sets the size of a partition above which its oldest messages are deleted, read or not.
   *
   * @param bytes at least 4,096; 1 GiB by default. A partition may exceed it by a quarter
   * @return this builder
   */
  public LogBusBuilder retentionBytes(long bytes) {
    this.retentionBytes = Checks.range("retentionBytes", bytes, 4_096, Long.MAX_VALUE);
    return this;
  }

  /**
   * Sets the source of timestamps, by which messages also expire.
   *
   * @param clock the system clock by default
   * @return this builder
   */
  public LogBusBuilder clock(InstantSource clock) {
    this.clock = requireNonNull(clock, "clock");
    return this;
  }

  /**
   * Opens or creates the bus. Opening reads and verifies all retained messages.
   *
   * @return the bus, which the caller closes
   * @throws MessagingException if the directory is in use, incomplete or corrupt
   */
  public LogBus build() {
    return LogBus.open(
        directory,
        new LogSettings(
            partitions, durability == Durability.SYNC, retention, retentionBytes, clock));
  }
}
