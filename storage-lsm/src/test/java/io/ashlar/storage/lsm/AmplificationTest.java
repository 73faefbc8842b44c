package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Measures the write amplification of a whole store: each key is overwritten five times in random
 * order, and a memtable holds less than a hundredth of them.
 */
@Tag("long")
class AmplificationTest {
  private static final int KEYS = 10_000;
  private static final int VALUE = 100;

  private final CrashFileSystem disk = CrashFileSystem.create();

  /**
   * What a style costs.
   *
   * @param write bytes written to tables for each byte given
   * @param space bytes of tables for each byte that is alive, in between
   * @param idle the same after a while without writes
   */
  private record Cost(double write, double space, double idle) {}

  private Cost overwrite(CompactionStyle style) {
    LsmOptions options =
        Buffered.options()
            .memoryBytes(64 << 20)
            .memTableBytes(KEYS)
            .compactionStyle(style)
            .compactionThreads(1)
            .executor(Runnable::run)
            .build();
    Engine engine = new Engine(disk.getPath("/" + style), options);
    WriteSide writeSide = engine.writeSide();
    SeededRandom random = SeededRandom.of(1);
    byte[] value = new byte[VALUE];
    for (int i = 0; i < 5 * KEYS; i++) {
      random.nextBytes(value);
      Arrays.fill(value, 0, VALUE / 2, (byte) 0);
      byte[] key = ByteBuffer.allocate(16).putInt(12, random.nextInt(KEYS)).array();
      writeSide.write(new WriteBatch().put(key, value), Buffered.WRITES);
    }
    writeSide.flush();
    LsmStats stats = engine.stats();
    writeSide.runPeriodicCheck();
    writeSide.runPeriodicCheck();
    long idle = engine.stats().tableBytes();
    writeSide.compact(null);
    double alive = engine.stats().tableBytes();
    engine.close();
    Cost cost = new Cost(stats.writeAmplification(), stats.tableBytes() / alive, idle / alive);
    System.out.println("amplification: " + style + " " + cost);
    return cost;
  }

  @Test
  void idleLeveledStoreReclaimsItsSpace() {
    Cost leveled = overwrite(CompactionStyle.LEVELED);

    assertThat(leveled.idle()).isLessThan(1.15);
  }
}
