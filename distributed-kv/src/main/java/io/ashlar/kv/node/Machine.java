package io.ashlar.kv.node;

import io.ashlar.raft.RaftNodeBuilder;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.CallbackExecutor;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The resources that a node takes from its machine, apart from the network and the clocks. A
 * simulation replaces them.
 *
 * @param threads returns the executor for a named purpose; null if the node creates its own threads
 * @param bootId returns an id that changes whenever the machine boots, or an empty string if it is
 *     unknown
 * @param stores opens the store of a directory
 * @param usableBytes returns the free space of a directory's disk
 * @param groupOptions changes the options of the metadata group
 * @param blocking suspends the thread of a blocking call
 */
public record Machine(
    @Nullable Function<String, Executor> threads,
    Supplier<String> bootId,
    BiFunction<Path, LsmOptionsBuilder, LsmStore> stores,
    ToLongFunction<Path> usableBytes,
    UnaryOperator<RaftNodeBuilder> groupOptions,
    Waiter blocking) {
  /** Suspends a caller. A simulation advances its virtual time instead. */
  @FunctionalInterface
  public interface Waiter {
    /** Waits until a future is complete, and throws as {@link Future#get(long, TimeUnit)} does. */
    void await(Future<?> future, long nanos)
        throws ExecutionException, InterruptedException, TimeoutException;
  }

  /** The machine on which this process runs. */
  public static final Machine LOCAL =
      new Machine(
          /* threads= */ null,
          Machine::readBootId,
          (path, options) -> LsmStore.open(path, options.build()),
          Machine::readUsableBytes,
          UnaryOperator.identity(),
          Blocking::get);

  /** A disk of unknown size counts as unlimited. */
  private static long readUsableBytes(Path directory) {
    return diskBytes(directory) == 0 ? Long.MAX_VALUE : existing(directory).getUsableSpace();
  }

  /** Returns the size of the disk that a directory is or will be on, or 0 if it is unknown. */
  static long diskBytes(Path directory) {
    boolean isLocal = directory.getFileSystem().equals(FileSystems.getDefault());
    return isLocal ? existing(directory).getTotalSpace() : 0;
  }

  private static File existing(Path directory) {
    File file = directory.toFile().getAbsoluteFile();
    File parent = file.getParentFile();
    return parent == null || file.exists() ? file : existing(parent.toPath());
  }

  private static String readBootId() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException e) {
      return "";
    }
  }

  /** Returns threads for the application's callbacks, which need no shutdown. */
  Executor callbacks(String name) {
    return threads != null ? threads.apply("callbacks") : CallbackExecutor.newThreads(name);
  }

  /** Returns an executor for rare tasks that block, which needs no shutdown. */
  Executor occasional(String node, String purpose) {
    return threads != null
        ? threads.apply(purpose)
        : task -> Threads.daemon(node + "-" + purpose, task).start();
  }
}
