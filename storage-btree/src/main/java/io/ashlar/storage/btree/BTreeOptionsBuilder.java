package io.ashlar.storage.btree;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.log.Durability;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Builds {@link BTreeOptions}. A value out of range causes an {@link IllegalArgumentException}. Not
 * thread-safe.
 */
public final class BTreeOptionsBuilder {
  String name = "btree";
  long memoryBytes = Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 4);
  int pageBytes = 4096;
  Durability durability = Durability.SYNC;
  long logBytes = 32 << 20;
  long maxTransactionBytes = 16 << 20;
  long reserveBytes = 4 << 20;
  Duration maxWait = Duration.ofSeconds(30);
  boolean createIfMissing = true;
  boolean readOnly;
  Executor executor = BTreeOptionsBuilder::startCheckpointThread;

  BTreeOptionsBuilder() {}

  /**
   * Sets the store's name, which is the value of the {@code name} tag in its metrics. The default
   * is {@code btree}.
   *
   * @param name not blank
   * @return this builder
   */
  public BTreeOptionsBuilder name(String name) {
    require(!name.isBlank(), "name", name, "not blank");
    this.name = name;
    return this;
  }

  /**
   * Sets the memory limit for all pages on the heap, clean and dirty. The default is 64 MiB, or a
   * quarter of the maximum heap if that is less. The writes of open transactions are not included.
   *
   * @param memoryBytes at least 16 KiB
   * @return this builder
   */
  public BTreeOptionsBuilder memoryBytes(long memoryBytes) {
    require(memoryBytes >= 16 << 10, "memoryBytes", memoryBytes, "at least 16384");
    this.memoryBytes = memoryBytes;
    return this;
  }

  /**
   * Sets the page size of a new store; an existing store keeps its own. The default is 4 KiB. A key
   * can take up to a quarter of a page. If an entry is larger than half a page, its value is stored
   * in overflow pages.
   *
   * @param pageBytes a power of two from 256 to 32,768
   * @return this builder
   */
  public BTreeOptionsBuilder pageBytes(int pageBytes) {
    require(
        pageBytes >= 256 && pageBytes <= 32_768 && Integer.bitCount(pageBytes) == 1,
        "pageBytes",
        pageBytes,
        "a power of two from 256 to 32768");
    this.pageBytes = pageBytes;
    return this;
  }

  /**
   * Sets the failures that a commit survives. The default is {@link Durability#SYNC}. Every commit
   * is logged, so {@link Durability#NONE} acts as {@link Durability#OS_BUFFERED}.
   *
   * @param durability the level
   * @return this builder
   */
  public BTreeOptionsBuilder durability(Durability durability) {
    requireNonNull(durability, "durability");
    this.durability = durability;
    return this;
  }

  /**
   * Sets the log size that triggers a checkpoint. A smaller log shortens recovery after a crash.
   * The default is 32 MiB. The log usually takes twice that on the disk, and more while checkpoints
   * fall behind.
   *
   * @param logBytes at least 1
   * @return this builder
   */
  public BTreeOptionsBuilder logBytes(long logBytes) {
    require(logBytes >= 1, "logBytes", logBytes, "at least 1");
    this.logBytes = logBytes;
    return this;
  }

  /**
   * Sets the maximum total size of a transaction's writes, which are on the heap until it commits.
   * Each write is counted as the size of its key and value plus about 100 bytes of overhead. The
   * default is 16 MiB.
   *
   * @param maxTransactionBytes from 1 KiB to 1 GiB
   * @return this builder
   */
  public BTreeOptionsBuilder maxTransactionBytes(long maxTransactionBytes) {
    require(
        maxTransactionBytes >= 1 << 10 && maxTransactionBytes <= 1 << 30,
        "maxTransactionBytes",
        maxTransactionBytes,
        "from 1024 to 1073741824");
    this.maxTransactionBytes = maxTransactionBytes;
    return this;
  }

  /**
   * Sets the disk space that only deletions and compaction may use. Even a deletion appends to the
   * log and copies pages, so without a reserve the store could not free space on a full disk. A
   * deleting transaction can change about as many pages as fit into the reserve. The default is 4
   * MiB.
   *
   * @param reserveBytes from 0 to 1 GiB
   * @return this builder
   */
  public BTreeOptionsBuilder reserveBytes(long reserveBytes) {
    require(
        reserveBytes >= 0 && reserveBytes <= 1 << 30,
        "reserveBytes",
        reserveBytes,
        "from 0 to 1073741824");
    this.reserveBytes = reserveBytes;
    return this;
  }

  /**
   * Sets how long a commit waits for the commit lock before it fails. Long waits are caused by a
   * transaction that runs exclusively, or by a slow disk. The default is 30 seconds.
   *
   * @param maxWait positive
   * @return this builder
   */
  public BTreeOptionsBuilder maxWait(Duration maxWait) {
    require(!maxWait.isNegative() && !maxWait.isZero(), "maxWait", maxWait, "positive");
    this.maxWait = maxWait;
    return this;
  }

  /**
   * Sets whether opening creates a missing store. The default is true.
   *
   * @param createIfMissing false to fail instead, as when a volume is not mounted
   * @return this builder
   */
  public BTreeOptionsBuilder createIfMissing(boolean createIfMissing) {
    this.createIfMissing = createIfMissing;
    return this;
  }

  /**
   * Sets whether the store is opened without changing any file, for example to verify a backup on a
   * read-only volume. Commits that are only in the log are replayed in memory, even beyond {@link
   * #memoryBytes}. Several processes can read a store, but not while another one writes it. The
   * default is false.
   *
   * @param readOnly true to make every change throw an {@link UnsupportedOperationException}
   * @return this builder
   */
  public BTreeOptionsBuilder readOnly(boolean readOnly) {
    this.readOnly = readOnly;
    return this;
  }

  /**
   * Sets the executor that runs checkpoints. By default, each checkpoint starts its own daemon
   * thread.
   *
   * @param executor the executor, which the store never shuts down. With {@code Runnable::run},
   *     checkpoints run on the committing thread, which makes tests deterministic
   * @return this builder
   */
  public BTreeOptionsBuilder executor(Executor executor) {
    this.executor = requireNonNull(executor, "executor");
    return this;
  }

  private static void startCheckpointThread(Runnable checkpoint) {
    // The default thread group and stack size, but without the committer's thread-local values.
    Thread thread = new Thread(null, checkpoint, "ashlar-btree-checkpoint", 0, false);
    thread.setDaemon(true);
    thread.start();
  }

  /** {@return the options} */
  public BTreeOptions build() {
    return new BTreeOptions(this);
  }

  private static void require(boolean valid, String option, Object value, String range) {
    if (!valid) {
      throw new IllegalArgumentException(option + "=" + value + ", must be " + range);
    }
  }
}
