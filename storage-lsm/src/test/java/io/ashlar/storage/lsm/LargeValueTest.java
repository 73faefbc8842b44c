package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.process.ChildJvm;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A value that is too large for the heap is rejected before it is in the log. */
class LargeValueTest extends InMemoryStoreFixture {
  @Test
  void aValueThatDoesNotFitIntoTheHeapLeavesNoTrace(@TempDir Path real) {
    try (ChildJvm child =
        ChildJvm.builder(LargeValues.class)
            .jvmArguments("-Xmx96m", "-XX:+UseSerialGC")
            .arguments(real.toString())
            .start()) {
      assertThat(child.awaitExit()).isZero();
      assertThat(child.acknowledged()).containsExactly("rejected", "rejected");
    }
  }

  /** Puts a value that fits into the heap only twice, as a large batch and as a small one. */
  static final class LargeValues {
    private static final int BYTES = 30 << 20;

    private LargeValues() {}

    public static void main(String[] arguments) {
      for (int memTableBytes : new int[] {1 << 20, 2 * BYTES + (1 << 20)}) {
        LsmOptions options =
            Buffered.options().memoryBytes(1 << 30).memTableBytes(memTableBytes).build();
        Path directory = Path.of(arguments[0], "of" + memTableBytes);
        try (LsmStore store = LsmStore.open(directory, options)) {
          try {
            store.put(key(1), new byte[BYTES]);
          } catch (OutOfMemoryError e) {
            System.out.println("rejected");
          }
          store.put(key(2), VALUE);
        }
        try (LsmStore store = LsmStore.open(directory, options)) {
          if (store.get(key(1)) != null || store.get(key(2)) == null) {
            System.exit(1);
          }
        }
      }
    }
  }

  @Test
  void aValueThatCannotBeFlushedIsRejected(@TempDir Path real) {
    try (ChildJvm child =
        ChildJvm.builder(GrowingValues.class)
            .jvmArguments("-Xmx64m", "-XX:+UseG1GC")
            .arguments(real.toString())
            .start()) {
      assertThat(child.awaitExit()).isZero();
      assertThat(child.acknowledged()).containsExactly("flushed", "rejected");
    }
  }

  /** Puts a value that fits into the heap eight times, and one that fits only three times. */
  static final class GrowingValues {
    private GrowingValues() {}

    public static void main(String[] arguments) {
      try (LsmStore store = LsmStore.open(Path.of(arguments[0]))) {
        for (int bytes : new int[] {7 << 20, 16 << 20}) {
          try {
            store.put(key(bytes), noise(1, bytes));
            store.flush();
            System.out.println("flushed");
          } catch (OutOfMemoryError e) {
            System.out.println("rejected");
          }
        }
      }
    }
  }
}
