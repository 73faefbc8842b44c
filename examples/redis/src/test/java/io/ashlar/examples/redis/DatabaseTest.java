package io.ashlar.examples.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.launcher.Settings;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Expiry, memory and persistence, with a manual clock and a disk that can lose power. */
class DatabaseTest {
  private final CrashFileSystem disk = CrashFileSystem.create();
  private long now = 1_000_000;

  private Database open(CrashFileSystem files, Persistence persistence) {
    Settings settings = Settings.none().with("PERSISTENCE", persistence).with("MAXMEMORY_MB", 1);
    return new Database(settings, files.getPath("/redis"), () -> Instant.ofEpochMilli(now));
  }

  private static String run(Database database, String command) {
    Replies replies = new Replies();
    database.run(Stream.of(command.split(" ")).map(Text::bytes).toArray(byte[][]::new), replies);
    return replies.toString().strip().replace("\r\n", " ");
  }

  private CrashFileSystem afterPowerLoss() {
    return disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1));
  }

  @Test
  void expiredKeysFreeTheirMemoryWithoutBeingRead() {
    try (Database database = open(disk, Persistence.NONE)) {
      for (int i = 0; i < 1_000; i++) {
        run(database, "SET key" + i + " value PX 100");
      }
      now += 100;
      assertThat(run(database, "GET key0")).isEqualTo("$5 value");

      now++;
      for (int tick = 0; tick < 10; tick++) {
        database.tick();
      }

      assertThat(run(database, "DBSIZE")).isEqualTo(":0");
      assertThat(run(database, "INFO")).contains("used_memory:0 ");
    }
  }

  @Test
  void fullMemoryRejectsWritesUntilKeysAreDeleted() {
    try (Database database = open(disk, Persistence.NONE)) {
      run(database, "HSET large field " + "x".repeat(1 << 20));

      assertThat(run(database, "SET a 1")).startsWith("-OOM");
      assertThat(run(database, "HDEL large field")).isEqualTo(":1");
      assertThat(run(database, "SET a 1")).isEqualTo("+OK");
    }
  }

  @Test
  void replayUsesTheTimeOfEachCommand() {
    try (Database database = open(disk, Persistence.EVERYSEC)) {
      run(database, "SET counter 5 EX 10");
      run(database, "INCR counter");
      run(database, "SET kept x EX 10");
      run(database, "PERSIST kept");
      run(database, "INCR kept");
      run(database, "SET session x EX 100");
    }
    now += 60_000;

    try (Database database = open(disk, Persistence.EVERYSEC)) {
      assertThat(run(database, "MGET counter kept")).isEqualTo("*2 $-1 $1 x");
      assertThat(run(database, "TTL session")).isEqualTo(":40");
    }
  }

  @ParameterizedTest
  @CsvSource({"SNAPSHOT, $1 1", "EVERYSEC, $1 2", "ALWAYS, $1 3"})
  void powerLossTakesOnlyTheWritesAtRisk(Persistence persistence, String survivor) {
    try (Database database = open(disk, persistence)) {
      run(database, "INCR n");
      now += 60_000;
      database.tick();
      run(database, "INCR n");
      database.sync(); // as the server does each second
      run(database, "INCR n");
      if (database.mustSync()) {
        database.sync();
      }

      try (Database recovered = open(afterPowerLoss(), persistence)) {
        assertThat(run(recovered, "GET n")).isEqualTo(survivor);
      }
    }
  }

  @Seeds(value = 3, quick = 1)
  void crashAtEachStepOfASnapshotLosesNothing(SeededRandom random) {
    List<CrashFileSystem> crashes = new ArrayList<>();
    try (Database database = open(disk, Persistence.ALWAYS)) {
      run(database, "APPEND text " + "x".repeat(70_000));
      run(database, "HINCRBY hash field 7");
      run(database, "ZINCRBY set 0.1 member");
      run(database, "EXPIRE set 100");
      database.sync();
      disk.onOperation(operation -> crashes.add(disk.crash(CrashPolicy.RANDOM_SUBSET, random)));
      assertThat(run(database, "SAVE")).isEqualTo("+OK");
    }

    assertThat(crashes).hasSizeGreaterThan(5);
    for (CrashFileSystem crash : crashes) {
      try (Database database = open(crash, Persistence.ALWAYS)) {
        assertThat(run(database, "HINCRBY hash field 1")).isEqualTo(":8");
      }
      try (Database database = open(crash, Persistence.ALWAYS)) {
        assertThat(run(database, "STRLEN text")).isEqualTo(":70000");
        assertThat(run(database, "HGET hash field")).isEqualTo("$1 8");
        assertThat(run(database, "ZSCORE set member")).isEqualTo("$3 0.1");
        assertThat(run(database, "TTL set")).isEqualTo(":100");
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SNAPSHOT", "ALWAYS"})
  void fullDiskRejectsWritesAndServesReads(Persistence persistence) {
    try (Database database = open(disk, persistence)) {
      run(database, "SET a 1");
      disk.inject(FileFault.noSpace(), operation -> operation.kind() == OperationKind.WRITE);
      now += 60_000;
      database.tick();

      assertThat(run(database, "SET a 2")).startsWith("-MISCONF");
      assertThat(run(database, "GET a")).isEqualTo("$1 1");

      disk.clearFaults();
      now += 60_000;
      database.tick();
      assertThat(run(database, "SET a 3")).isEqualTo("+OK");
    }
    try (Database database = open(afterPowerLoss(), persistence)) {
      assertThat(run(database, "GET a")).isEqualTo("$1 3");
    }
  }
}
