package io.ashlar.kv.node;

import io.ashlar.storage.lsm.LsmOptionsBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The resources that a node with a directory takes from its machine.
 *
 * @param writer the thread that waits for the disk; null for one of the node's own
 * @param bootId identifies the time since the machine was started; empty if unknown
 * @param storeOptions gives the store its threads and its time
 */
public record Machine(
    @Nullable Executor writer,
    Supplier<String> bootId,
    UnaryOperator<LsmOptionsBuilder> storeOptions) {
  /** The machine on which this process runs. */
  public static final Machine LOCAL =
      new Machine(null, Machine::readBootId, UnaryOperator.identity());

  private static String readBootId() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException e) {
      return "";
    }
  }
}
