package io.ashlar.testkit.steady;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** Measures the resources that this process holds. Thread-safe. */
public final class ResourceUsage {
  private ResourceUsage() {}

  /**
   * {@return the bytes that remain on the heap after a full garbage collection, which this method
   * runs}
   */
  public static long retainedHeapBytes() {
    System.gc();
    // Unlike the current usage, this excludes what other threads have allocated since.
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .map(MemoryPoolMXBean::getCollectionUsage)
        .filter(Objects::nonNull)
        .mapToLong(MemoryUsage::getUsed)
        .sum();
  }

  /** {@return the number of live platform threads} */
  public static long threads() {
    return ManagementFactory.getThreadMXBean().getThreadCount();
  }

  /**
   * {@return the number of open files and sockets, or 0 if the system does not report it, as on
   * Windows}
   */
  public static long openFiles() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getOpenFileDescriptorCount()
        : 0;
  }

  /**
   * {@return the total length of the files in a directory and its subdirectories} A file that is
   * deleted meanwhile counts as empty.
   *
   * @param path a directory or a single file
   * @throws UncheckedIOException if a directory cannot be read
   */
  public static long diskBytes(Path path) {
    try {
      if (!Files.isDirectory(path)) {
        return Files.size(path);
      }
      try (Stream<Path> children = Files.list(path)) {
        return children.mapToLong(ResourceUsage::diskBytes).sum();
      }
    } catch (NoSuchFileException deleted) {
      return 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
