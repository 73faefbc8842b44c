package io.ashlar.storage.log.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.Logs;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.segment.SegmentedLog;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.KillCycles;
import io.ashlar.testkit.random.SeedRange;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a real process repeatedly, and checks that every record that {@link SegmentedLog#append}
 * has acknowledged survives. It tests real system calls, and real mapped memory if the temporary
 * directory is on a file system where the log is mapped.
 */
@Tag("generated")
class LogKillTest {
  private static final int CYCLES = Tier.select(1, 3, 200);

  private final long seed = SeedRange.selectOne(1);

  @TempDir private Path directory;

  @Test
  void killLosesNothingThatWasAppended() {
    ChildJvm.Builder writer =
        ChildJvm.builder(Writer.class)
            .jvmArguments("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
            .arguments(directory.toString());

    List<String> acknowledged =
        KillCycles.builder(writer, new Random(seed))
            .cycles(CYCLES)
            .acknowledgements(100, 600)
            .build()
            .run(all -> {
              List<String> found = Logs.look(directory);
              assertThat(found).hasSizeGreaterThanOrEqualTo(all.size());
              assertThat(found)
                  .isEqualTo(IntStream.range(0, found.size()).mapToObj(Writer::record).toList());
            });

    assertThat(acknowledged).as("seed %s", seed).hasSizeGreaterThan(100 * CYCLES);
  }

  /** Appends numbered records indefinitely, rolls the log regularly, and prints each number. */
  static final class Writer {
    private Writer() {}

    static String record(int index) {
      return index + " " + "x".repeat(index * 31 % 400);
    }

    public static void main(String[] arguments) {
      StoreDirectory directory = StoreDirectory.lock(Path.of(arguments[0]), StoreKind.LOG, false);
      int next = Logs.replay(directory, 1, RecoveryMode.POINT_IN_TIME).size();
      // Each writer continues where a kill has left off, so both ways of writing get their turns.
      LogOptions options = next % 2 == 0 ? LogOptions.buffered() : LogOptions.synced();
      SegmentedLog log = SegmentedLog.createEmbedded(directory, 1, options);
      while (true) {
        Logs.append(log, record(next));
        System.out.println(next);
        next++;
        if (next % 300 == 0) {
          log.roll();
        }
      }
    }
  }
}
