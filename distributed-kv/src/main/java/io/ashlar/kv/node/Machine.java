package io.ashlar.kv.node;

import io.ashlar.raft.RaftNodeBuilder;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The resources that a node takes from its machine, apart from the network and the clocks. A
 * simulation replaces them.
 *
 * @param threads returns the thread for a purpose; null for threads of the node's own
 * @param bootId identifies the time since the machine was started; empty if unknown
 * @param stores opens the store of a directory
 * @param groupOptions changes the options of the metadata group
 */
public record Machine(
    @Nullable Function<String, Executor> threads,
    Supplier<String> bootId,
    BiFunction<Path, LsmOptionsBuilder, LsmStore> stores,
    UnaryOperator<RaftNodeBuilder> groupOptions) {
  /** The machine on which this process runs. */
  public static final Machine LOCAL =
      new Machine(
          null,
          Machine::readBootId,
          (path, options) -> LsmStore.open(path, options.build()),
          UnaryOperator.identity());

  private static String readBootId() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException e) {
      return "";
    }
  }

  /** Returns an executor for rare tasks that block, which needs no shutdown. */
  Executor occasional(String node, String purpose) {
    return threads != null
        ? threads.apply(purpose)
        : task -> Threads.daemon(node + "-" + purpose, task).start();
  }
}
