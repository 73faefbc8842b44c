package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class IdleLookupsTest {
  private static final byte[] KEY = {1};

  private final Path directory = CrashFileSystem.create().getPath("/db");

  private LsmStore open() {
    return LsmStore.open(
        directory,
        Buffered.options()
            .memoryBytes(1 << 20)
            .memTableBytes(4096)
            .random(SeededRandom.of(1))
            .executor(Runnable::run)
            .build());
  }

  @Test
  void idleLookupsDoNotRetainAnOutdatedState() {
    try (LsmStore store = open()) {
      store.put(KEY, new byte[100]);
      assertThat(store.get(KEY)).hasSize(100);

      store.flush();

      assertThat(store.stats().iteratorBytes()).isZero();
    }
  }

  @Test
  void lookupsDoNotRetainAStateReplacedWhileTheyRun() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    AtomicBoolean isOver = new AtomicBoolean();
    try (LsmStore store = open()) {
      store.put(KEY, new byte[100]);
      Runnable reader =
          () -> {
            while (!isOver.get()) {
              assertThat(store.get(KEY)).hasSize(100);
            }
          };
      List<Future<?>> readers = List.of(threads.submit(reader), threads.submit(reader));
      for (int i = 0; i < 300; i++) {
        store.put(KEY, new byte[100]);
        store.flush();
      }
      isOver.set(true);
      for (Future<?> each : readers) {
        each.get();
      }

      assertThat(store.stats().iteratorBytes()).isZero();
    } finally {
      isOver.set(true);
      threads.shutdown();
    }
  }
}
