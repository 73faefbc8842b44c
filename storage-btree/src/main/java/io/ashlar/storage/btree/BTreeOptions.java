package io.ashlar.storage.btree;

import io.ashlar.storage.log.Durability;
import java.time.Duration;
import java.util.concurrent.Executor;

/** The options of a {@link BTreeStore}. Immutable. */
public final class BTreeOptions {
  private final String name;
  private final long memoryBytes;
  private final int pageBytes;
  private final Durability durability;
  private final long logBytes;
  private final long maxTransactionBytes;
  private final long reserveBytes;
  private final Duration maxWait;
  private final boolean createIfMissing;
  private final boolean readOnly;
  private final Executor executor;

  BTreeOptions(BTreeOptionsBuilder builder) {
    name = builder.name;
    memoryBytes = builder.memoryBytes;
    pageBytes = builder.pageBytes;
    durability = builder.durability;
    logBytes = builder.logBytes;
    maxTransactionBytes = builder.maxTransactionBytes;
    reserveBytes = builder.reserveBytes;
    maxWait = builder.maxWait;
    createIfMissing = builder.createIfMissing;
    readOnly = builder.readOnly;
    executor = builder.executor;
  }

  /** {@return the default options} */
  public static BTreeOptions ofDefaults() {
    return builder().build();
  }

  /** {@return a builder with the default options} */
  public static BTreeOptionsBuilder builder() {
    return new BTreeOptionsBuilder();
  }

  /** {@return the store's name, which is the value of the {@code name} tag in its metrics} */
  public String name() {
    return name;
  }

  /** {@return the memory limit for clean and dirty pages together, in bytes} */
  public long memoryBytes() {
    return memoryBytes;
  }

  /** {@return the page size of a new store} */
  public int pageBytes() {
    return pageBytes;
  }

  /** {@return the durability of commits} */
  public Durability durability() {
    return durability;
  }

  /** {@return the log size that triggers a checkpoint, in bytes} */
  public long logBytes() {
    return logBytes;
  }

  /** {@return the maximum total size of a transaction's writes, in bytes} */
  public long maxTransactionBytes() {
    return maxTransactionBytes;
  }

  /** {@return the free space that is kept for deletions} */
  public long reserveBytes() {
    return reserveBytes;
  }

  /** {@return the maximum wait for the commit lock} */
  public Duration maxWait() {
    return maxWait;
  }

  /** {@return whether a missing store is created} */
  public boolean createIfMissing() {
    return createIfMissing;
  }

  /** {@return whether the store is opened read-only} */
  public boolean readOnly() {
    return readOnly;
  }

  /** {@return the executor that runs checkpoints} */
  public Executor executor() {
    return executor;
  }

  @Override
  public String toString() {
    return "BTreeOptions[name=%s, memoryBytes=%s, pageBytes=%s, durability=%s, logBytes=%s, maxTransactionBytes=%s, reserveBytes=%s, maxWait=%s, createIfMissing=%s, readOnly=%s]"
        .formatted(
            name,
            memoryBytes,
            pageBytes,
            durability,
            logBytes,
            maxTransactionBytes,
            reserveBytes,
            maxWait,
            createIfMissing,
            readOnly);
  }
}
