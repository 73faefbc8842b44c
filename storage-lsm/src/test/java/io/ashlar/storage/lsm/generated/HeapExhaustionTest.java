package io.ashlar.storage.lsm.generated;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The heap runs out at a different allocation of a write or its flush in each trial. */
@Tag("long")
@Tag("generated")
class HeapExhaustionTest {
  @Test
  void storeReopensWithAllAcknowledgedWrites(@TempDir Path folder) {
    try (ChildJvm child =
        ChildJvm.builder(HeapSweep.class)
            .jvmArguments("-Xmx24m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            .jvmArguments("-XX:-UseTLAB", "-XX:MarkSweepDeadRatio=0")
            .arguments(folder.toString(), Integer.toString(Tier.select(400, 400, 110)))
            .timeLimit(Duration.ofMinutes(10))
            .start()) {
      assertThat(child.awaitExit()).isZero();
      List<String> trials =
          child.acknowledged().stream().filter(line -> line.startsWith("trial")).toList();
      for (String trial : trials) {
        String[] words = trial.split(" ");
        try (LsmStore store = LsmStore.open(folder.resolve(words[0]))) {
          store.compact(); // It verifies every block.
          assertThat(List.of(words).subList(1, words.length))
              .as(trial)
              .allMatch(key -> store.get(key.getBytes(UTF_8)) != null);
        }
      }
      assertThat(trials)
          .anyMatch(trial -> trial.contains("during"))
          .anyMatch(trial -> !trial.contains("during"));
    }
  }

  /** Prints the acknowledged keys of each trial, and leaves its files as a kill would. */
  static final class HeapSweep {
    private static Object[] ballast;
    private static byte[] reserved;

    public static void main(String[] arguments) throws IOException {
      // The first trial has enough memory to load all classes.
      for (long free = 4 << 20; free > 200; free = free * 100 / Integer.parseInt(arguments[1])) {
        trial(
            Path.of(arguments[0], "live" + free),
            Path.of(arguments[0], "trial" + free),
            (int) free);
      }
    }

    private static void trial(Path live, Path killed, int freeBytes) throws IOException {
      LsmStore store =
          LsmStore.open(
              live, Buffered.options().memoryBytes(1 << 20).executor(Runnable::run).build());
      byte[] value = new byte[30_000];
      byte[] during = "during".getBytes(UTF_8);
      for (int i = 0; i < 3; i++) {
        store.put("before".getBytes(UTF_8), value);
      }
      boolean fits = false;
      try {
        fillHeapExcept(freeBytes);
        store.put(during, value);
        fits = true;
      } catch (OutOfMemoryError
          | InternalError
          | StorageException e) { // The outcome of this write is unknown.
      } finally {
        ballast = null;
      }
      boolean continues = store.stats().isWritable();
      if (continues) {
        store.put("after".getBytes(UTF_8), value);
      }
      try (Stream<Path> files = Files.walk(live)) {
        for (Path file :
            files.filter(path -> Files.isRegularFile(path) || Files.isDirectory(path)).toList()) {
          Files.copy(file, killed.resolve(live.relativize(file)));
        }
      }
      try {
        store.close();
      } catch (StorageException e) {
        // If the heap has run out inside the log, the earlier writes can no longer be fsynced.
        if (continues) {
          throw e;
        }
      }
      System.out.println(
          killed.getFileName() + " before" + (fits ? " during" : "") + (continues ? " after" : ""));
    }

    private static void fillHeapExcept(int freeBytes) {
      reserved = new byte[freeBytes];
      int length = 1 << 16;
      while (length > 0) {
        try {
          Object[] link = new Object[length];
          link[0] = ballast;
          ballast = link;
        } catch (OutOfMemoryError full) {
          length /= 16;
        }
      }
      reserved = null;
    }
  }
}
