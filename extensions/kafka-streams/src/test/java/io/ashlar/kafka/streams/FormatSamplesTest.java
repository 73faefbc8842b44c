package io.ashlar.kafka.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.FormatSample;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.DslStoreFormat;
import org.apache.kafka.streams.errors.TaskCorruptedException;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;
import org.apache.kafka.streams.state.DslKeyValueParams;
import org.apache.kafka.streams.state.DslSessionParams;
import org.apache.kafka.streams.state.DslWindowParams;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.WindowStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  private static final String TASK = "task-cb6c7eed1.zip";
  private static final TopicPartition CHANGELOG = new TopicPartition("changelog", 3);
  private static final Bytes KEY = Bytes.wrap(new byte[] {1});
  private static final Bytes DELETED = Bytes.wrap(new byte[] {2});
  private static final Duration RETENTION = Duration.ofHours(1);

  // These times lie in different segments.
  private static final long EARLY = Instant.parse("2026-01-01T00:20:00Z").toEpochMilli();
  private static final long LATE = Instant.parse("2026-01-01T00:40:00Z").toEpochMilli();

  @TempDir Path directory;
  @TempDir Path otherTask;

  private final LsmStoreSuppliers suppliers = new LsmStoreSuppliers();
  private final List<StateStore> opened = new ArrayList<>();

  @AfterEach
  void closeStores() {
    opened.forEach(StateStore::close);
  }

  @ParameterizedTest
  @EnumSource
  void tableKeepsItsEntriesAndItsOffsets(DslStoreFormat format) throws Exception {
    FormatSample.extract(TASK, directory, this::record);

    KeyValueStore<Bytes, byte[]> table = open(table(format.name(), format), directory);

    assertThat(describe(table.all(), key -> key.get()[0])).containsExactly("1=10");
    assertCommitted(table);
  }

  @Test
  void windowsKeepTheirTimesAndExpire() throws Exception {
    FormatSample.extract(TASK, directory, this::record);
    WindowStore<Bytes, byte[]> windows = open(windows(), directory);

    assertThat(describe(windows.fetch(KEY, 0, LATE), start -> start))
        .containsExactly(EARLY + "=11", LATE + "=12");
    assertThat(windows.fetch(KEY, EARLY)).containsExactly(11);
    assertCommitted(windows);

    windows.put(KEY, new byte[] {13}, EARLY + RETENTION.toMillis());
    assertThat(windows.fetch(KEY, EARLY)).isNull();
    assertThat(windows.fetch(KEY, LATE)).containsExactly(12);
  }

  @Test
  void sessionsKeepTheirBounds() throws Exception {
    FormatSample.extract(TASK, directory, this::record);

    SessionStore<Bytes, byte[]> sessions = open(sessions(), directory);

    assertThat(
            describe(sessions.fetch(KEY), key -> key.window().start() + ".." + key.window().end()))
        .containsExactly(EARLY + ".." + LATE + "=14");
    assertThat(sessions.fetchSession(KEY, EARLY, LATE)).containsExactly(14);
    assertCommitted(sessions);
  }

  @Test
  void storeWithUncommittedWritesCorruptsItsTask() throws Exception {
    FormatSample.extract(TASK, directory, this::record);

    assertThatThrownBy(() -> open(table("uncommitted", DslStoreFormat.PLAIN), directory))
        .isInstanceOf(TaskCorruptedException.class);
  }

  @ParameterizedTest
  @EnumSource
  void markerFileRejectsEveryOtherFormat(DslStoreFormat format) throws Exception {
    FormatSample.extract(TASK, directory, this::record);

    for (DslStoreFormat other : EnumSet.complementOf(EnumSet.of(format))) {
      assertThatThrownBy(() -> open(table(format.name(), other), directory))
          .hasMessageContaining("has changed the format of its values");
    }
  }

  /** After a rollback, the earlier build compares this file byte for byte. */
  @ParameterizedTest
  @EnumSource
  void markerFileKeepsItsBytes(DslStoreFormat format) throws Exception {
    FormatSample.extract(TASK, directory, this::record);
    String marker = "rocksdb/" + format;

    open(table(format.name(), format), otherTask);

    assertThat(otherTask.resolve(marker)).hasSameBinaryContentAs(directory.resolve(marker));
  }

  private static void assertCommitted(StateStore store) {
    assertThat(store.committedOffset(CHANGELOG)).isEqualTo(5);
    assertThat(store.getPosition().getPartitionPositions("input")).isEqualTo(Map.of(2, 7L));
  }

  private static <K> List<String> describe(
      KeyValueIterator<K, byte[]> entries, Function<K, ?> key) {
    List<String> lines = new ArrayList<>();
    try (entries) {
      entries.forEachRemaining(entry -> lines.add(key.apply(entry.key) + "=" + entry.value[0]));
    }
    return lines;
  }

  private void record() {
    for (DslStoreFormat format : DslStoreFormat.values()) {
      KeyValueStore<Bytes, byte[]> table = open(table(format.name(), format), directory);
      table.put(KEY, new byte[] {10});
      table.put(DELETED, new byte[] {0});
      table.delete(DELETED);
    }
    WindowStore<Bytes, byte[]> windows = open(windows(), directory);
    windows.put(KEY, new byte[] {11}, EARLY);
    windows.put(KEY, new byte[] {12}, LATE);
    open(sessions(), directory)
        .put(new Windowed<>(KEY, new SessionWindow(EARLY, LATE)), new byte[] {14});
    opened.forEach(store -> store.commit(Map.of(CHANGELOG, 5L)));
    open(table("uncommitted", DslStoreFormat.PLAIN), directory).put(KEY, new byte[] {15});
    closeStores();
  }

  private KeyValueStore<Bytes, byte[]> table(String name, DslStoreFormat format) {
    return suppliers.keyValueStore(new DslKeyValueParams(name, format)).get();
  }

  private WindowStore<Bytes, byte[]> windows() {
    return suppliers
        .windowStore(
            new DslWindowParams(
                "windows",
                RETENTION,
                Duration.ofMinutes(1),
                false,
                EmitStrategy.onWindowUpdate(),
                false,
                DslStoreFormat.TIMESTAMPED))
        .get();
  }

  private SessionStore<Bytes, byte[]> sessions() {
    return suppliers
        .sessionStore(
            new DslSessionParams(
                "sessions", RETENTION, EmitStrategy.onWindowUpdate(), DslStoreFormat.PLAIN))
        .get();
  }

  private <S extends StateStore> S open(S store, Path task) {
    var context = Contexts.create(task, Map.of("processing.guarantee", "exactly_once_v2"));
    context.setRecordContext(new ProcessorRecordContext(0, 7, 2, "input", new RecordHeaders()));
    store.init(context, store);
    opened.add(store);
    return store;
  }
}
