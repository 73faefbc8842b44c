package io.ashlar.storage.lsm.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.KillCycles;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * A child JVM whose threads write to a store is killed, and the store is opened again. Each thread
 * numbers its writes and goes round a few keys, so that there is always something to compact, and
 * the newest number says what every key must hold.
 */
@Tag("generated")
class KillTest {
  private static final int CYCLES = Tier.select(1, 2, 1_000);
  private static final int THREADS = 4;
  private static final int KEYS = 2_000;

  @TempDir Path directory;

  private final int[] acknowledged = new int[THREADS];
  private int linesRead;

  @Seeds(1)
  void keepsAllThatWasAcknowledged(SeededRandom random) {
    ChildJvm.Builder writer =
        ChildJvm.builder(Writer.class)
            .jvmArguments("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m")
            .arguments(directory.toString())
            .timeLimit(Duration.ofMinutes(10)); // A busy machine may forget it for a while.

    List<String> lines =
        KillCycles.builder(writer, random)
            .cycles(CYCLES)
            .acknowledgements(100, 1500)
            .build()
            .run(this::check);

    System.out.println("kill -9: " + CYCLES + " kills, " + lines.size() + " writes kept");
  }

  private void check(List<String> lines) {
    for (String line : lines.subList(linesRead, lines.size())) {
      String[] words = line.split(" ");
      acknowledged[Integer.parseInt(words[0])] = Integer.parseInt(words[1]);
    }
    linesRead = lines.size();
    try (LsmStore store = LsmStore.open(directory, Writer.options())) {
      for (int thread = 0; thread < THREADS; thread++) {
        int newest = Writer.newest(store, thread);
        assertThat(newest)
            .as("newest write of thread %s, which was in the middle of one", thread)
            .isBetween(acknowledged[thread], acknowledged[thread] + 1);
        acknowledged[thread] = newest; // From where it goes on.
        for (int number = Math.max(1, newest - KEYS + 1); number <= newest; number++) {
          assertThat(store.get(Writer.key(thread, number)))
              .as("write %s of thread %s, whose newest is %s", number, thread, newest)
              .isEqualTo(Writer.value(thread, number));
        }
      }
    }
  }

  /** Writes from several threads, each of which goes on where it was killed. */
  static final class Writer {
    private Writer() {}

    static LsmOptions options() {
      return Buffered.options().memoryBytes(4 << 20).memTableBytes(64 << 10).build();
    }

    static byte[] key(int thread, int number) {
      return ByteBuffer.allocate(8).putInt(thread).putInt(number % KEYS).array();
    }

    static byte[] value(int thread, int number) {
      return ByteBuffer.allocate(40).putInt(32, number).putInt(36, thread).array();
    }

    /** The number of the last write of a thread that is in the store, or 0. */
    static int newest(LsmStore store, int thread) {
      int newest = 0;
      for (int i = 0; i < KEYS; i++) {
        byte[] value = store.get(key(thread, i));
        newest = Math.max(newest, value == null ? 0 : ByteBuffer.wrap(value).getInt(32));
      }
      return newest;
    }

    public static void main(String[] arguments) {
      LsmStore store = LsmStore.open(Path.of(arguments[0]), options());
      for (int i = 0; i < THREADS; i++) {
        int thread = i;
        new Thread(() -> write(store, thread)).start();
      }
    }

    private static void write(LsmStore store, int thread) {
      for (int number = newest(store, thread) + 1; ; number++) {
        WriteOptions options = number % 64 == 0 ? WriteOptions.sync() : Buffered.WRITES;
        store.write(new WriteBatch().put(key(thread, number), value(thread, number)), options);
        String line = thread + " " + number;
        synchronized (Writer.class) {
          System.out.println(line);
        }
      }
    }
  }
}
