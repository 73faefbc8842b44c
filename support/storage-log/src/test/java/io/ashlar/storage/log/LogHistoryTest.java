package io.ashlar.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.recovery.FaultHistoryContract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Random histories of a standalone log. Its content is the list of the ids of its records. */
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
    operation("prepare", 1, opened -> opened.log.prepare());
    operation("reserve", 1, opened -> opened.log.reserve(random().nextInt(3_000)));
    operation("conserve space", 1, opened -> opened.log.setConservingSpace(random().nextBoolean()));
    operation("follow", 4, this::follow);
  }

  /** The id determines the whole record. Some records span several blocks. */
  private static byte[] record(int id) {
    SeededRandom content = SeededRandom.of(id);
    byte[] record =
        new byte
            [Integer.BYTES + content.nextInt(id % 23 == 0 ? 70_000 : id % 3 == 0 ? 1_500 : 100)];
    content.nextBytes(record);
    return ByteBuffer.wrap(record).putInt(id).array();
  }

  private static int idOf(byte[] bytes, int offset, int length) {
    int id = ByteBuffer.wrap(bytes).getInt(offset);
    byte[] expected = record(id);
    assertThat(Arrays.equals(bytes, offset, offset + length, expected, 0, expected.length))
        .as("record %s is intact", id)
        .isTrue();
    return id;
  }

  private long append(Opened opened) {
    int id = ++lastId;
    long before = opened.log.written();
    List<Integer> next = new ArrayList<>(state());
    next.add(id);
    write(next, Survives.KILL, () -> opened.positions.put(id, opened.log.append(record(id))));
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
    return Tier.select(15, 200, 10_000);
  }

  @Override
  protected List<Integer> begin() {
    releasedId = lastId;
    return List.of();
  }

  @Override
  protected void configure() {
    options =
        new LogOptions(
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
      assertThatThrownBy(() -> open(directory)).isInstanceOf(StorageException.class);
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
    assertThat(replayed).isEqualTo(ids.subList(skipped, ids.size()));
    if (random().nextInt(8) == 0) {
      damage(again);
    }
    return ids;
  }

  /** The loss of a synced record is reported, and SKIP_CORRUPT saves the other segments. */
  private void damage(Path directory) {
    CrashFileSystem disk = (CrashFileSystem) directory.getFileSystem();
    Opened opened = open(directory);
    for (int left = random().nextInt(4); left > 0; left--) {
      long position = opened.log.append(record(++lastId));
      opened.positions.put(lastId, position);
      opened.log.sync(position);
    }
    boolean isClosed = random().nextBoolean();
    if (isClosed) {
      opened.close();
    }
    if (opened.positions.isEmpty()) {
      return;
    }
    Path damaged = disk.crash(CrashPolicy.PROCESS_KILL, random()).getPath(directory.toString());
    List<Long> positions = List.copyOf(opened.positions.values());
    int back = random().nextBoolean() ? 0 : random().nextInt(positions.size());
    long victim = positions.get(positions.size() - 1 - back);
    long previous = back + 1 < positions.size() ? positions.get(positions.size() - 2 - back) : 0;
    long segment = LogPosition.segment(victim);
    destroy(
        damaged.resolve("%06d.log".formatted(segment)),
        LogPosition.segment(previous) == segment ? (int) LogPosition.offset(previous) : 0,
        (int) LogPosition.offset(victim),
        random().nextInt(isClosed ? 5 : 2));

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> open(damaged)).isInstanceOf(CorruptionException.class);
    }
    try (Opened salvaged = new Opened(damaged, options, RecoveryMode.SKIP_CORRUPT)) {
      assertThat(salvaged.log.recovery().corruption()).isNotNull();
      assertThat(opened.positions.entrySet()).containsAll(salvaged.positions.entrySet());
      opened.positions.values().removeIf(position -> LogPosition.segment(position) == segment);
      assertThat(salvaged.positions).containsAllEntriesOf(opened.positions);
    }
  }

  /** Only the first two kinds of damage can always be told from a power loss. */
  private void destroy(Path file, int recordStart, int recordEnd, int kind) {
    try {
      byte[] bytes = Files.readAllBytes(file);
      switch (kind) {
        case 0 -> Files.delete(file);
        case 1 -> Files.write(file, new byte[0]);
        case 2 -> Files.write(file, Arrays.copyOf(bytes, random().nextInt(recordEnd)));
        case 3 -> Files.write(file, Arrays.copyOf(bytes, recordStart));
        default -> {
          bytes[recordEnd - 1] ^= 1;
          Files.write(file, bytes);
        }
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
    return opened.log.isWritable();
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
