package io.ashlar.storage.log.generated;

import static io.ashlar.storage.log.LogOptionsFixture.logOptions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Internals;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.LogReader;
import io.ashlar.storage.log.Logs;
import io.ashlar.storage.log.RecordConsumer;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.WriteAheadLog;
import io.ashlar.storage.log.record.SegmentHeader;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.recovery.FaultHistoryContract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;

/** Random histories of a standalone log. Its content is the list of the ids of its records. */
@Tag("generated")
class LogHistoryTest extends FaultHistoryContract<LogHistoryTest.Opened, List<Integer>> {
  /** A log with the positions of its records by their ids, and a reader that follows it. */
  static final class Opened implements AutoCloseable {
    final NavigableMap<Integer, Long> positions = new TreeMap<>();
    final WriteAheadLog log;
    LogReader follower;

    Opened(Path directory, LogOptions options, RecoveryMode mode) {
      log =
          WriteAheadLog.open(
              directory,
              options,
              0,
              mode,
              (position, bytes, offset, length) ->
                  positions.put(idOf(bytes, offset, length), position));
    }

    @Override
    public void close() {
      try (log) {
        if (follower != null) {
          follower.close();
        }
      }
    }
  }

  private LogOptions options;
  private int lastId;

  /** Records up to this id may be gone, because their release has at least begun. */
  private int releasedId;

  LogHistoryTest() {
    operation("append", 10, this::append);
    operation(
        "append up to the end of a block",
        1,
        opened -> append(opened, Logs.lengthToEndOfBlock(opened.log, random())));
    operation(
        "append and sync",
        6,
        opened -> {
          opened.log.sync(append(opened));
          acknowledge(Survives.POWER_LOSS);
        });
    operation(
        "sync",
        2,
        opened -> {
          opened.log.sync(opened.log.written());
          acknowledge(Survives.POWER_LOSS);
          assertThat(opened.log.synced()).isEqualTo(opened.log.written());
        });
    operation("roll", 5, opened -> assertThat(opened.log.roll()).isEqualTo(opened.log.segment()));
    operation("release", 3, this::release);
    operation("prepare", 1, opened -> Internals.of(opened.log).prepare());
    operation("reserve", 1, opened -> opened.log.reserve(random().nextInt(3_000)));
    operation(
        "conserve space",
        1,
        opened -> Internals.of(opened.log).setConservingSpace(random().nextBoolean()));
    operation("follow", 4, this::follow);
    operation("read synced()", 1, this::trustSynced);
    includeWindows();
    require(MAPPED_MEMORY, "damage", "damage of the control file");
  }

  /** A record begins with its id and its length, which determine the rest. */
  private static byte[] record(int id, int length) {
    byte[] record = new byte[length];
    SeededRandom.of(id).nextBytes(record);
    return ByteBuffer.wrap(record).putInt(id).putInt(length).array();
  }

  private enum Length {
    SEVERAL_BLOCKS,
    @Weight(7)
    MEDIUM,
    @Weight(12)
    SHORT,
    @Weight(10)
    FIXED
  }

  /**
   * Some records span several blocks, and many have the same length as a stale one in their place.
   */
  private int anyLength() {
    Length kind = Choices.sample(random(), Length.class);
    return 2 * Integer.BYTES
        + switch (kind) {
          case SEVERAL_BLOCKS -> random().nextInt(100_000);
          case MEDIUM -> random().nextInt(1_500);
          case SHORT -> random().nextInt(100);
          case FIXED -> 50;
        };
  }

  private static int idOf(byte[] bytes, int offset, int length) {
    int id = ByteBuffer.wrap(bytes).getInt(offset);
    if (!Arrays.equals(bytes, offset, offset + length, record(id, length), 0, length)) {
      throw new AssertionError("record " + id + " is not intact");
    }
    return id;
  }

  private long append(Opened opened) {
    return append(opened, anyLength());
  }

  private long append(Opened opened, int length) {
    int id = ++lastId;
    long before = opened.log.written();
    List<Integer> next = new ArrayList<>(state());
    next.add(id);
    write(
        next, Survives.KILL, () -> opened.positions.put(id, opened.log.append(record(id, length))));
    assertThat(opened.log.written()).isEqualTo(opened.positions.get(id)).isGreaterThan(before);
    return opened.log.written();
  }

  private void release(Opened opened) {
    long below = opened.log.segment() - random().nextInt(3);
    opened.positions.forEach((id, position) -> {
      if (LogPosition.segment(position) < below) {
        releasedId = Math.max(releasedId, id);
      }
    });
    opened.log.release(below);
    assertThat(read(opened)).allMatch(id -> LogPosition.segment(opened.positions.get(id)) >= below);
  }

  /** A caller may rely on {@code synced()} without having asked for a sync itself. */
  private void trustSynced(Opened opened) {
    if (!opened.positions.isEmpty()
        && opened.log.synced() >= opened.positions.lastEntry().getValue()) {
      acknowledge(Survives.POWER_LOSS);
    }
  }

  /** Continues the follower, or starts one after a random record. */
  private void follow(Opened opened) {
    List<Long> kept = List.copyOf(opened.positions.tailMap(releasedId, false).values());
    if (kept.isEmpty()) {
      return;
    }
    LogReader reader = opened.follower;
    if (reader == null || !kept.contains(reader.position())) {
      if (reader != null) {
        reader.close();
      }
      opened.follower = null;
      reader = opened.log.read(kept.get(random().nextInt(kept.size())));
      opened.follower = reader;
    }
    for (long position : kept.subList(kept.indexOf(reader.position()) + 1, kept.size())) {
      assertThat(reader.next()).isTrue();
      assertThat(reader.position()).isEqualTo(position);
      assertThat(opened.positions)
          .containsEntry(idOf(reader.record(), 0, reader.record().length), position);
    }
    assertThat(reader.next()).isFalse();
  }

  @Override
  protected int histories() {
    return Tier.select(10, 50, 10_000);
  }

  @Override
  protected List<Integer> begin() {
    releasedId = lastId;
    return List.of();
  }

  @Override
  protected void configure() {
    options =
        logOptions(
            option("mapped", List.of(false, true)),
            option("stepBytes", List.of(512, 8_192)),
            option("spares", List.of(0, 1, 4)),
            option("segmentBytes", List.of(512L, 4_000L, LogOptions.NO_ROLLING)));
  }

  @Override
  protected Opened open(Path directory) {
    return new Opened(directory, options, RecoveryMode.POINT_IN_TIME);
  }

  @Override
  protected List<Integer> read(Opened opened) {
    List<Integer> ids = new ArrayList<>();
    try (LogReader reader = opened.log.read(0)) {
      while (reader.next()) {
        ids.add(idOf(reader.record(), 0, reader.record().length));
      }
    }
    return ids;
  }

  /** All ways to recover a log agree, and a second power loss changes nothing. */
  @Override
  protected List<Integer> inspect(Path directory) {
    CrashFileSystem disk = (CrashFileSystem) directory.getFileSystem();
    List<Integer> ids;
    Path again;
    long from = 0;
    int skipped = 0;
    try (Opened opened = open(directory)) {
      ids = List.copyOf(opened.positions.keySet());
      assertThat(read(opened)).isEqualTo(ids);
      assertThat(opened.log.recovery().records()).isEqualTo(ids.size());

      if (!ids.isEmpty()) {
        skipped = 1 + random().nextInt(ids.size());
        from = opened.positions.get(ids.get(skipped - 1));
      }
      CrashPolicy policy = CrashPolicy.values()[random().nextInt(CrashPolicy.values().length)];
      again = disk.crash(policy, random()).getPath(directory.toString());
    }
    List<Integer> replayed = new ArrayList<>();
    WriteAheadLog.replay(
        again,
        from,
        RecoveryMode.POINT_IN_TIME,
        (position, bytes, offset, length) -> replayed.add(idOf(bytes, offset, length)));
    if (!ids.isEmpty() && random().nextInt(10) == 0) {
      openWithAFailingConsumer(again, ids);
    }
    assertThat(replayed).isEqualTo(ids.subList(skipped, ids.size()));
    if (random().nextInt(8) == 0) {
      damage(again);
    }
    return ids;
  }

  private void openWithAFailingConsumer(Path directory, List<Integer> ids) {
    int fatal = ids.get(random().nextInt(ids.size()));
    RuntimeException failure =
        random().nextBoolean()
            ? new IllegalStateException()
            : new CorruptionException("of the consumer");
    RecordConsumer failing =
        (bytes, offset, length) -> {
          if (idOf(bytes, offset, length) == fatal) {
            throw failure;
          }
        };
    assertThatThrownBy(() -> WriteAheadLog.open(directory, options, failing)).isSameAs(failure);
    try (Opened opened = open(directory)) {
      assertThat(List.copyOf(opened.positions.keySet())).isEqualTo(ids);
    }
  }

  /** The loss of a synced record is reported, and SKIP_CORRUPT saves the other segments. */
  private void damage(Path directory) {
    CrashFileSystem disk = (CrashFileSystem) directory.getFileSystem();
    Opened opened = open(directory);
    int added = random().nextInt(5);
    for (int i = 0; i < added; i++) {
      long position = opened.log.append(record(++lastId, anyLength()));
      opened.positions.put(lastId, position);
      opened.log.sync(position);
      maintain(opened);
    }
    boolean isClosed = random().nextBoolean();
    if (isClosed) {
      opened.close();
    }
    if (opened.positions.isEmpty()) {
      return;
    }
    Path damaged = disk.crash(CrashPolicy.PROCESS_KILL, random()).getPath(directory.toString());
    if (random().nextInt(5) == 0) {
      damageControlFile(damaged, opened);
      return;
    }
    count("damage");
    List<Long> positions = List.copyOf(opened.positions.values());
    int back =
        random().nextInt(random().nextBoolean() ? Math.min(2, positions.size()) : positions.size());
    long victim = positions.get(positions.size() - 1 - back);
    long previous = back + 1 < positions.size() ? positions.get(positions.size() - 2 - back) : 0;
    long segment = LogPosition.segment(victim);
    boolean isFollowed = back > 0 && added > 0;
    boolean isComplete =
        isFollowed && segment < LogPosition.segment(positions.get(positions.size() - 1));
    String name = "%06d.log".formatted(segment);
    int start = LogPosition.segment(previous) == segment ? (int) LogPosition.offset(previous) : 0;
    int end = (int) LogPosition.offset(victim);
    destroy(
        damaged.resolve(name),
        start,
        end,
        sampleDamageUpTo(
            isClosed || isComplete
                ? FileDamage.CUT_AFTER_HEADER
                : isFollowed ? FileDamage.FLIP_BIT : FileDamage.EMPTY));
    if (!isClosed) {
      destroy(directory.resolve(name), start, end, Choices.sample(random(), FileDamage.class));
      assertThatThrownBy(() -> read(opened))
          .as("a reader skips no record")
          .isInstanceOf(CorruptionException.class);
    }

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() ->
              WriteAheadLog.replay(
                  damaged, 0, RecoveryMode.POINT_IN_TIME, (position, bytes, offset, length) -> {}))
          .isInstanceOf(CorruptionException.class);
      assertThatThrownBy(() -> open(damaged)).isInstanceOf(CorruptionException.class);
    }
    try (Opened salvaged = new Opened(damaged, options, RecoveryMode.SKIP_CORRUPT)) {
      assertThat(salvaged.log.recovery().corruption()).isNotNull();
      assertThat(opened.positions.entrySet()).containsAll(salvaged.positions.entrySet());
      opened.positions.values().removeIf(position -> LogPosition.segment(position) == segment);
      assertThat(salvaged.positions).containsAllEntriesOf(opened.positions);
      long position = salvaged.log.append(record(++lastId, anyLength()));
      salvaged.log.sync(position);
      salvaged.log.release(LogPosition.segment(position));
    }
    try (Opened repaired = open(damaged)) {
      assertThat(repaired.positions).containsOnlyKeys(lastId);
    }
  }

  private enum Maintenance {
    @Weight(2)
    ROLL,
    PREPARE,
    RELEASE,
    @Weight(4)
    NONE
  }

  /** None of this may make the log forget how far it is durable. */
  private void maintain(Opened opened) {
    switch (Choices.sample(random(), Maintenance.class)) {
      case ROLL -> opened.log.roll();
      case PREPARE -> Internals.of(opened.log).prepare();
      case RELEASE -> {
        long below = opened.log.segment() - random().nextInt(2);
        opened.log.release(below);
        opened.positions.values().removeIf(position -> LogPosition.segment(position) < below);
      }
      case NONE -> {}
    }
  }

  private void damageControlFile(Path directory, Opened original) {
    count("damage of the control file");
    FileDamage damage = sampleDamageUpTo(FileDamage.FLIP_BIT);
    destroy(directory.resolve("OLDEST"), 0, 1 + random().nextInt(28), damage);
    if (damage != FileDamage.FLIP_BIT) {
      assertThatThrownBy(() -> open(directory)).isInstanceOf(CorruptionException.class);
      return;
    }
    try (Opened opened = open(directory)) { // The file has a second copy of its content.
      assertThat(opened.positions).isEqualTo(original.positions);
    }
  }

  /**
   * The first two kinds can always be told from a power loss, and the third if a later sync
   * follows.
   */
  private enum FileDamage {
    DELETE,
    EMPTY,
    FLIP_BIT,
    CUT_ANYWHERE,
    CUT_BEFORE_RECORD,
    CUT_AFTER_HEADER
  }

  private FileDamage sampleDamageUpTo(FileDamage last) {
    List<FileDamage> kinds = List.copyOf(EnumSet.range(FileDamage.DELETE, last));
    return kinds.get(random().nextInt(kinds.size()));
  }

  private void destroy(Path file, int recordStart, int recordEnd, FileDamage damage) {
    try {
      byte[] bytes = Files.readAllBytes(file);
      switch (damage) {
        case DELETE -> Files.delete(file);
        case EMPTY -> Files.write(file, new byte[0]);
        case FLIP_BIT -> {
          bytes[Math.max(0, recordEnd - 1 - random().nextInt(8))] ^= 1;
          Files.write(file, bytes);
        }
        case CUT_ANYWHERE -> Files.write(file, Arrays.copyOf(bytes, random().nextInt(recordEnd)));
        case CUT_BEFORE_RECORD -> Files.write(file, Arrays.copyOf(bytes, recordStart));
        case CUT_AFTER_HEADER -> Files.write(file, Arrays.copyOf(bytes, SegmentHeader.END));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  protected boolean matches(List<Integer> expected, List<Integer> found) {
    return kept(expected).equals(kept(found));
  }

  private List<Integer> kept(List<Integer> ids) {
    return ids.stream().filter(id -> id > releasedId).toList();
  }

  @Override
  protected boolean isWritable(Opened opened) {
    return Internals.of(opened.log).isWritable();
  }

  @Override
  protected Survives afterClose() {
    return Survives.KILL;
  }

  @Override
  protected boolean reportsFault(RuntimeException failure) {
    return failure instanceof StorageException && !(failure instanceof CorruptionException);
  }
}
