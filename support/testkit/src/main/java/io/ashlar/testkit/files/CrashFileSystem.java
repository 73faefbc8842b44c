package io.ashlar.testkit.files;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.ClosedFileSystemException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory file system that simulates what a crash or power loss leaves on disk.
 *
 * <p>It is a full {@code java.nio.file} file system: code that takes a {@link Path} and opens
 * {@link FileChannel}s runs on it unchanged. It tracks both the state that the running program sees
 * and the state that is durable. To make a file's content durable, call {@link FileChannel#force}
 * on any channel of that file. To make directory entries durable, open the directory for reading
 * and force that channel.
 *
 * <p>{@link #crash} returns a <em>crash image</em>: a separate file system in the state that a
 * crash at this moment could leave behind. The original is not affected, so a test can take an
 * image at every operation of a single run:
 *
 * <pre>{@code
 * CrashFileSystem disk = CrashFileSystem.create();
 * List<CrashFileSystem> images = new ArrayList<>();
 * disk.onOperation(operation -> images.add(disk.crash(CrashPolicy.TORN_SECTORS, random)));
 * runWorkload(disk.getPath("/db"));
 * images.add(disk.crash(CrashPolicy.TORN_SECTORS, random)); // after the last operation
 * for (CrashFileSystem image : images) {
 *   checkRecovered(image.getPath("/db"));
 * }
 * }</pre>
 *
 * <h2>How it works</h2>
 *
 * <p>A file is an inode with a tree of 1 KiB pages; a directory is an inode with a sorted tree of
 * names. Both trees are persistent: changing one copies a path and shares the rest. The disk has
 * two states of each inode - what is <em>seen</em> and what is <em>stored</em> - and, for each, the
 * list of unsynced changes that lead from one to the other. {@code force} makes the seen tree the
 * stored one by copying a reference, and clears the list. An image takes the stored state of the
 * whole disk, itself one persistent tree, and applies those unsynced changes that the {@link
 * CrashPolicy} lets survive. As a result:
 *
 * <ul>
 *   <li>a write costs its bytes, and a page copy the first time after a {@code force} or image;
 *   <li>{@code force} costs O(1) for a file and O(changed names) for a directory;
 *   <li>an image costs O(unsynced bytes), and memory only for what is written after it.
 * </ul>
 *
 * <p>Unsynced changes accumulate in memory. If a program writes a lot and never fsyncs, call {@link
 * #sync()} periodically to simulate the kernel's background writeback. The class {@code PowerLoss}
 * and {@code docs/guide.md} describe what survives a crash, and which papers the model follows.
 *
 * <h2>Limitations</h2>
 *
 * <p>It maps memory only with {@link Builder#mapping}. It has no symbolic links, permissions,
 * owners or watch services. Unlike Unix, it resolves {@code a/../b} to {@code b} without checking
 * that {@code a} is a directory. Locks exclude each other within this file system, as they do
 * within one JVM.
 *
 * <p>Directories list their entries in hash order, as on ext4. It is the same in every run, and a
 * program that relies on sorted names fails here as it would there.
 *
 * <h2>Determinism and threads</h2>
 *
 * <p>The same workload and seed give the same images on every JVM: nothing depends on the iteration
 * order of hash tables, on the clock or on threads of its own. This class is thread-safe. A single
 * lock guards each operation and is also held while listeners and predicates run, so the file
 * system cannot change during a callback.
 */
public final class CrashFileSystem extends FileSystem {
  private final CrashFileSystemProvider provider = new CrashFileSystemProvider(this);
  private final CrashFileStore store = new CrashFileStore(this);
  private final InstantSource time;
  private final LongConsumer sleeper;
  private final boolean allowsMapping;
  private final boolean isWindows;

  /** Also guards everything on the disk, and the positions of the channels. */
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Disk disk;

  @GuardedBy("lock")
  private final OperationInterceptor interceptor;

  @GuardedBy("lock")
  private final List<MappedRegion> mappings = new ArrayList<>();

  @GuardedBy("lock")
  private long mappingCount;

  @GuardedBy("lock")
  private final Set<CrashFileChannel> channels = new LinkedHashSet<>();

  @GuardedBy("lock")
  private Disk.@Nullable WriteInFlight inFlight;

  @GuardedBy("lock")
  private Predicate<? super String> failsLookup = path -> false;

  @GuardedBy("lock")
  private Consumer<? super FileOperation> completionListener = operation -> {};

  @GuardedBy("lock")
  private long capacityBytes = Long.MAX_VALUE;

  private volatile boolean open = true;

  private CrashFileSystem(
      Disk disk,
      InstantSource time,
      LongConsumer sleeper,
      boolean allowsMapping,
      boolean isWindows) {
    this.isWindows = isWindows;
    this.disk = disk;
    this.allowsMapping = allowsMapping;
    this.time = time;
    this.sleeper = sleeper;
    this.interceptor = new OperationInterceptor(lock, sleeper);
  }

  /**
   * Returns an empty file system with default options.
   *
   * @return a new file system with nothing but its root directory {@code /}, which is also the
   *     working directory
   */
  public static CrashFileSystem create() {
    return builder().build();
  }

  /** {@return a builder for a new file system, with the default options} */
  public static Builder builder() {
    return new Builder();
  }

  /** Builds a {@link CrashFileSystem}. Not thread-safe. */
  public static final class Builder {
    private InstantSource time = InstantSource.fixed(Instant.EPOCH);
    private LongConsumer sleeper = CrashFileSystem::sleep;
    private boolean allowsMapping;
    private boolean isWindows;

    private Builder() {}

    /**
     * Sets the clock that supplies modification times.
     *
     * @param instantSource the clock; by default it is fixed at the epoch, so that nothing depends
     *     on when a test runs
     * @return this builder
     */
    public Builder time(InstantSource instantSource) {
      time = Objects.requireNonNull(instantSource, "instantSource");
      return this;
    }

    /**
     * Sets the function that waits when a {@link FileFault#delay} is injected.
     *
     * @param nanosConsumer receives the delay in nanoseconds, on the calling thread and without any
     *     lock held. By default the thread sleeps. A test with a fake clock can advance that clock
     *     instead. Simulated code must not sleep, so use {@code Simulation.Builder.diskTime} in a
     *     simulation
     * @return this builder
     */
    public Builder sleeper(LongConsumer nanosConsumer) {
      sleeper = Objects.requireNonNull(nanosConsumer, "nanosConsumer");
      return this;
    }

    /**
     * Allows {@link FileChannel#map} for reading and writing existing bytes. Without this option it
     * throws an {@link UnsupportedOperationException}. The {@linkplain FileStore#type type} of the
     * file store becomes {@code tmpfs} instead of {@code crash}, for code that maps files only on
     * file systems that it knows.
     *
     * <p>A write to mapped memory survives a kill, and is durable after {@link FileChannel#force},
     * as on Linux. The buffer's own {@code force} has no effect here. Such writes do not count as
     * file operations, so listeners and faults do not see them. Each operation and each image
     * compares all mapped memory, so keep the regions small, and do not let them overlap.
     *
     * @return this builder
     */
    public Builder mapping() {
      allowsMapping = true;
      return this;
    }

    /**
     * Imitates Windows, for code that takes other branches there. {@link FileSystem#getSeparator}
     * returns a backslash, although paths are still written with slashes. A directory cannot be
     * opened as a channel, and changes of names are durable without that. Add a {@link
     * VirusScanner} for files that another program holds.
     *
     * @return this builder
     */
    public Builder windows() {
      isWindows = true;
      return this;
    }

    /**
     * Builds the file system.
     *
     * @return a new empty file system
     */
    public CrashFileSystem build() {
      return new CrashFileSystem(new Disk(), time, sleeper, allowsMapping, isWindows);
    }
  }

  private static void sleep(long nanos) {
    long end = System.nanoTime() + nanos;
    for (long left = nanos;
        left > 0 && !Thread.currentThread().isInterrupted();
        left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  // Crashes

  /**
   * Returns a crash image: the file system as it could be found after a crash at this moment. This
   * takes time proportional to the unsynced changes.
   *
   * <p>The image is independent of this file system, and can itself be crashed. It has no open
   * channels, locks, listeners or injected faults, and its operation counts start at zero. Any
   * thread may call this method at any time, even after this file system is closed. If a listener
   * calls it, the image shows the state before the pending operation, except that {@link
   * CrashPolicy#PROCESS_KILL} may apply part of a pending write.
   *
   * @param policy determines which unsynced changes survive
   * @param random decides where the policy leaves a choice; only its {@code nextLong()} is used
   * @return the image
   */
  public CrashFileSystem crash(CrashPolicy policy, RandomGenerator random) {
    Objects.requireNonNull(policy, "policy");
    RandomChoices choices = new RandomChoices(Objects.requireNonNull(random, "random"));
    lock.lock();
    try {
      collectMappedStores();
      if (isWindows) {
        disk.syncDirectories();
      }
      Disk after =
          policy == CrashPolicy.PROCESS_KILL
              ? disk.processKill(inFlight, choices, time.instant())
              : disk.powerLoss(policy, choices);
      return new CrashFileSystem(after, time, sleeper, allowsMapping, isWindows);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Makes all file contents and directory entries durable, as {@code sync(2)} does. This call is
   * not counted as an operation or reported to listeners.
   */
  public void sync() {
    lock.lock();
    try {
      collectMappedStores();
      disk.sync();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Simulates bit rot by permanently flipping one stored bit.
   *
   * <p>The bit is chosen uniformly from all stored bytes of all files, and both reads and crash
   * images see the corruption. If an unsynced write covers the byte, reads still return the written
   * value, and the next {@code force} repairs it. This call is not counted as an operation. To
   * corrupt only a single read, use {@link FileFault#bitFlip}.
   *
   * @param random chooses the bit; only its {@code nextLong()} is used
   * @return false if there is no stored byte to corrupt
   */
  public boolean decay(RandomGenerator random) {
    RandomChoices choices = new RandomChoices(Objects.requireNonNull(random, "random"));
    lock.lock();
    try {
      return disk.decay(choices);
    } finally {
      lock.unlock();
    }
  }

  // Observation and faults

  /**
   * Calls a listener before each operation takes effect.
   *
   * <p>A listener may take images, read the counters, and inject faults. If it throws, the
   * operation throws the same exception and does nothing. A listener must not operate on this file
   * system. Listeners are called in the order they were added, while no other operation can run.
   *
   * @param listener called for every operation from now on
   */
  public void onOperation(Consumer<? super FileOperation> listener) {
    Objects.requireNonNull(listener, "listener");
    lock.lock();
    try {
      interceptor.addListener(listener);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Injects a fault into every matching operation, until {@link #clearFaults()} is called.
   *
   * @param fault the fault to inject
   * @param when selects the operations; you can pass an {@link OperationKind}
   */
  public void inject(FileFault fault, Predicate<? super FileOperation> when) {
    Objects.requireNonNull(fault, "fault");
    Objects.requireNonNull(when, "when");
    lock.lock();
    try {
      interceptor.faults().add(fault, when);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Injects a fault into the n-th matching operation only.
   *
   * @param nth the number of the operation, where 1 is the next one that matches
   * @param fault the fault to inject
   * @param when selects the operations; you can pass an {@link OperationKind}
   */
  public void injectAt(long nth, FileFault fault, Predicate<? super FileOperation> when) {
    if (nth < 1) {
      throw new IllegalArgumentException("nth=" + nth + ", must be >= 1");
    }
    Objects.requireNonNull(fault, "fault");
    Objects.requireNonNull(when, "when");
    lock.lock();
    try {
      interceptor.faults().addOnce(nth, fault, when);
    } finally {
      lock.unlock();
    }
  }

  /** Removes all injected faults. */
  public void clearFaults() {
    lock.lock();
    try {
      interceptor.faults().clear();
      failsLookup = path -> false;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the number of operations so far.
   *
   * @return a count, including operations that failed
   */
  public long operationCount() {
    lock.lock();
    try {
      return interceptor.count();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the number of operations of one kind so far.
   *
   * @param kind the kind
   * @return a count, including operations that failed
   */
  public long operationCount(OperationKind kind) {
    lock.lock();
    try {
      return interceptor.count(kind);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the number of regions that have been mapped into memory so far. A test of mapped writes
   * can use it to check that its subject has not fallen back to system calls.
   *
   * @return a count, which starts at zero in a crash image
   */
  public long mappingCount() {
    lock.lock();
    try {
      return mappingCount;
    } finally {
      lock.unlock();
    }
  }

  /** {@return the number of channels that have been opened and not yet closed} */
  public int openChannelCount() {
    lock.lock();
    try {
      return channels.size();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Makes lookups of a path's existence or attributes fail with an I/O error, which {@code
   * Files.exists} reports as false. Lookups are not counted as operations.
   *
   * @param when receives the absolute path of each lookup, and replaces the previous condition
   */
  public void failLookups(Predicate<? super String> when) {
    Objects.requireNonNull(when, "when");
    lock.lock();
    try {
      failsLookup = when;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Calls a listener after each operation, on the calling thread and without any lock held. A
   * listener that waits simulates a slow fsync that does not cover the writes that other threads
   * make meanwhile.
   *
   * @param listener replaces the previous one
   */
  @SuppressWarnings("GuardedBy") // locked runs the function under the lock
  public void afterOperation(Consumer<? super FileOperation> listener) {
    Objects.requireNonNull(listener, "listener");
    locked(() -> completionListener = listener);
  }

  /**
   * Limits the total size of all files, including deleted ones that are still open. A write takes
   * the space that is left, and the next one fails. Crash images have no limit.
   *
   * @param bytes the size of the disk; {@code Long.MAX_VALUE} for no limit
   */
  @SuppressWarnings("GuardedBy") // locked runs the function under the lock
  public void setCapacity(long bytes) {
    locked(() -> capacityBytes = bytes);
  }

  /**
   * {@return whether a file exists and has an exclusive lock} Listeners may call this method.
   *
   * @param file its path in this file system
   */
  public boolean isLocked(String file) {
    return locked(() ->
        provider.find(CrashPath.parse(this, file)) instanceof Inode.OfFile found
            && found.locks.stream().anyMatch(held -> !held.isShared()));
  }

  private <T> T locked(Supplier<T> action) {
    lock.lock();
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }

  // For the provider and the channels

  /** The disk; only to be touched between {@link #lock()} and {@link #unlock()}. */
  @SuppressWarnings("GuardedBy") // the caller has called lock(), which the checker cannot follow
  Disk disk() {
    return disk;
  }

  /** {@return whether this file system {@linkplain Builder#windows imitates Windows}} */
  public boolean isWindows() {
    return isWindows;
  }

  boolean allowsMapping() {
    return allowsMapping;
  }

  MappedByteBuffer map(Inode.OfFile file, long start, int size) {
    lock.lock();
    try {
      collectMappedStores();
      MappedRegion region = new MappedRegion(file, start, size);
      mappings.add(region);
      mappingCount++;
      return region.memory.duplicate();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void collectMappedStores() {
    if (allowsMapping) {
      mappings.removeIf(region -> region.file.links == 0 && region.file.handles == 0);
      mappings.forEach(region -> region.collectStores(disk, now()));
    }
  }

  /** Makes a write through a channel visible in mapped memory. The lock must be held. */
  @SuppressWarnings("GuardedBy") // the caller has called lock(), which the checker cannot follow
  void reloadMappings(Inode.OfFile file, long position, int length) {
    for (MappedRegion region : mappings) {
      if (region.file.equals(file)) {
        region.reload(position, length);
      }
    }
  }

  Instant now() {
    return time.instant();
  }

  void lock() {
    lock.lock();
  }

  @SuppressWarnings("GuardedBy") // the caller has called lock(), which the checker cannot follow
  void unlock() {
    FileOperation completed = lock.getHoldCount() == 1 ? interceptor.takeLast() : null;
    Consumer<? super FileOperation> listener = completionListener;
    lock.unlock();
    if (completed != null) {
      listener.accept(completed);
    }
  }

  @SuppressWarnings("GuardedBy") // locked runs the function under the lock
  long capacityBytes() {
    return locked(() -> capacityBytes);
  }

  @SuppressWarnings("GuardedBy") // locked runs the function under the lock
  long usableBytes() {
    return locked(() ->
        capacityBytes == Long.MAX_VALUE
            ? capacityBytes
            : Math.max(0, capacityBytes - disk.usedBytes()));
  }

  void requireOpen() {
    if (!open) {
      throw new ClosedFileSystemException();
    }
  }

  @SuppressWarnings("GuardedBy") // the caller has called lock(), which the checker cannot follow
  CrashFileChannel register(CrashFileChannel channel) {
    channels.add(channel);
    return channel;
  }

  @SuppressWarnings("GuardedBy") // the caller has called lock(), which the checker cannot follow
  void unregister(CrashFileChannel channel) {
    channels.remove(channel);
  }

  /** Announces an operation; see {@link OperationInterceptor#announce}. The lock must be held. */
  @SuppressWarnings("GuardedBy") // the caller has called lock(), which the checker cannot follow
  FaultPlan.Outcome announce(
      OperationKind kind, String path, @Nullable String target, long position, long length) {
    collectMappedStores();
    return interceptor.announce(kind, path, target, position, length);
  }

  /** Announces a write, which a killed process may leave half done. */
  @SuppressWarnings("GuardedBy") // the caller has called lock(), which the checker cannot follow
  FaultPlan.Outcome announceWrite(String path, long file, long position, byte[] bytes) {
    inFlight = new Disk.WriteInFlight(file, position, ByteBuffer.wrap(bytes));
    try {
      return announce(OperationKind.WRITE, path, null, position, bytes.length);
    } finally {
      inFlight = null;
    }
  }

  /** Announces an operation on a path, and throws if an error is injected into it. */
  void announce(OperationKind kind, CrashPath path, @Nullable CrashPath target)
      throws FileSystemException {
    String other = target == null ? null : target.toAbsolutePath().toString();
    FaultPlan.Outcome outcome = announce(kind, path.toAbsolutePath().toString(), other, 0, 0);
    if (outcome.interrupts()) {
      Thread.currentThread().interrupt();
    }
    if (outcome.fails()) {
      throw new FileSystemException(path.toString(), other, outcome.failure());
    }
  }

  /** Removes a path if it still refers to {@code inode}. The lock must be held. */
  void unlinkIfStill(CrashPath path, Inode inode) {
    provider.unlinkIfStill(path, inode);
  }

  CrashFileAttributes attributes(CrashPath path) throws FileSystemException {
    lock.lock();
    try {
      requireOpen();
      if (failsLookup.test(path.toAbsolutePath().toString())) {
        throw new FileSystemException(path.toString(), null, FileFault.ioError().reason);
      }
      Inode inode = provider.existing(path);
      long size = inode instanceof Inode.OfFile file ? file.content.size() : 0;
      return new CrashFileAttributes(
          inode.number, inode instanceof Inode.OfDirectory, size, FileTime.from(inode.modified));
    } finally {
      lock.unlock();
    }
  }

  // FileSystem

  @Override
  public FileSystemProvider provider() {
    return provider;
  }

  /**
   * Closes this file system and every channel opened on it, as a killed process would: nothing is
   * synced. Existing crash images remain usable, and more can be taken.
   */
  @Override
  public void close() throws IOException {
    List<CrashFileChannel> left;
    lock.lock();
    try {
      open = false;
      left = List.copyOf(channels);
    } finally {
      lock.unlock();
    }
    for (CrashFileChannel channel : left) {
      channel.close();
    }
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public String getSeparator() {
    return isWindows ? "\\" : "/";
  }

  /** Returns whether it is open, and how many operations it has had. */
  @Override
  public String toString() {
    return "CrashFileSystem["
        + (open ? "open" : "closed")
        + ", operations="
        + operationCount()
        + "]";
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    return List.of(getPath("/"));
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    return List.of(store);
  }

  FileStore store() {
    return store;
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return Set.of("basic");
  }

  @Override
  public Path getPath(String first, String... more) {
    List<String> parts = new ArrayList<>();
    parts.add(first);
    parts.addAll(List.of(more));
    parts.removeIf(String::isEmpty);
    return CrashPath.parse(this, String.join("/", parts));
  }

  @Override
  public PathMatcher getPathMatcher(String syntaxAndPattern) {
    PathMatcher matcher = FileSystems.getDefault().getPathMatcher(syntaxAndPattern);
    return path -> matcher.matches(Path.of(path.toString()));
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    throw new UnsupportedOperationException("a CrashFileSystem has no users");
  }

  @Override
  public WatchService newWatchService() {
    throw new UnsupportedOperationException("a CrashFileSystem watches nothing");
  }
}
