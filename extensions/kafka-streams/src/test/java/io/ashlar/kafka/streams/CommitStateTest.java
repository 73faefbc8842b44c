package io.ashlar.kafka.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.DslStoreFormat;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.TaskCorruptedException;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;
import org.apache.kafka.streams.state.DslKeyValueParams;
import org.apache.kafka.streams.state.DslSessionParams;
import org.apache.kafka.streams.state.DslWindowParams;
import org.apache.kafka.test.InternalMockProcessorContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What each kind of store finds when it is opened again. */
class CommitStateTest {
  private static final TopicPartition CHANGELOG = new TopicPartition("changelog", 0);
  private static final String EXACTLY_ONCE = StreamsConfig.EXACTLY_ONCE_V2;
  private static final String AT_LEAST_ONCE = StreamsConfig.AT_LEAST_ONCE;

  enum Kind {
    KEY_VALUE,
    WINDOW,
    SESSION
  }

  @TempDir Path directory;
  @TempDir Path afterKill;
  private final List<StateStore> opened = new ArrayList<>();

  @AfterEach
  void closeStores() {
    opened.forEach(StateStore::close);
  }

  @ParameterizedTest
  @EnumSource
  void aCleanCloseKeepsTheOffsetAndThePosition(Kind kind) {
    writeCommitAndClose(kind);

    StateStore store = open(kind, directory, EXACTLY_ONCE);

    assertThat(store.committedOffset(CHANGELOG)).isEqualTo(5);
    assertThat(store.getPosition().getPartitionPositions("input")).isEqualTo(Map.of(0, 7L));
  }

  @ParameterizedTest
  @EnumSource
  void aKillAfterAWriteCorruptsTheTaskOnlyUnderExactlyOnce(Kind kind) throws IOException {
    writeCommitAndClose(kind);
    write(open(kind, directory, EXACTLY_ONCE));

    copyAsAfterAKill();

    assertCorrupted(kind, afterKill);
    assertCorrupted(kind, afterKill); // Kafka ignores the first report, during its start.
    assertThat(open(kind, afterKill, AT_LEAST_ONCE).committedOffset(CHANGELOG)).isEqualTo(5);
  }

  @ParameterizedTest
  @EnumSource
  void anOffsetIsNotDurableBeforeItsData(Kind kind) throws IOException {
    writeCommitAndClose(kind);
    StateStore store = open(kind, directory, AT_LEAST_ONCE);
    write(store); // It stays in the memtable.
    store.commit(Map.of(CHANGELOG, 6L));

    copyAsAfterAKill();

    assertThat(open(kind, afterKill, AT_LEAST_ONCE).committedOffset(CHANGELOG)).isEqualTo(5);
  }

  @ParameterizedTest
  @EnumSource
  void closingWithUncommittedWritesIsNotClean(Kind kind) {
    writeCommitAndClose(kind);
    StateStore store = open(kind, directory, EXACTLY_ONCE);
    write(store);

    store.close();

    assertCorrupted(kind, directory);
  }

  @ParameterizedTest
  @ValueSource(strings = {"*.sst", "*.log", "CURRENT", "MANIFEST*"})
  void aPartlyDeletedStoreCorruptsTheTask(String deleted) throws IOException {
    writeCommitAndClose(Kind.KEY_VALUE);

    try (var files = Files.newDirectoryStream(directory.resolve("ashlar/store"), deleted)) {
      for (Path file : files) {
        Files.delete(file);
      }
    }

    assertCorrupted(Kind.KEY_VALUE, directory);
  }

  @Test
  void anEmptyCommitRemovesTheOffsets() {
    writeCommitAndClose(Kind.WINDOW);
    StateStore store = open(Kind.WINDOW, directory, AT_LEAST_ONCE);

    store.commit(Map.of());
    store.close();

    assertThat(open(Kind.WINDOW, directory, AT_LEAST_ONCE).committedOffset(CHANGELOG)).isNull();
  }

  /**
   * Fails if Kafka cannot delete the store's directory, because the application could then never
   * start again.
   */
  @Test
  void aGlobalStoreContinuesFromItsOffset() {
    writeCommitAndClose(Kind.KEY_VALUE);
    StateStore store = open(Kind.KEY_VALUE, directory, EXACTLY_ONCE);
    write(store);
    store.close();
    StreamsConfig config =
        new StreamsConfig(
            Map.of(
                "application.id",
                "test",
                "bootstrap.servers",
                "localhost:1",
                "processing.guarantee",
                EXACTLY_ONCE));

    store.init(
        new InternalMockProcessorContext<Object, Object>(directory.toFile(), config) {
          @Override
          public TaskId taskId() {
            return new TaskId(-1, -1);
          }
        },
        store);

    assertThat(store.committedOffset(CHANGELOG)).isEqualTo(5);
  }

  private void copyAsAfterAKill() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = afterKill.resolve(directory.relativize(file));
        Files.createDirectories(copy.getParent());
        Files.copy(file, copy);
      }
    }
  }

  private void assertCorrupted(Kind kind, Path task) {
    assertThatThrownBy(() -> open(kind, task, EXACTLY_ONCE))
        .isInstanceOf(TaskCorruptedException.class);
  }

  private void writeCommitAndClose(Kind kind) {
    StateStore store = open(kind, directory, EXACTLY_ONCE);
    write(store);
    store.commit(Map.of(CHANGELOG, 5L));
    store.close();
  }

  private StateStore open(Kind kind, Path task, String guarantee) {
    LsmStoreSuppliers suppliers = new LsmStoreSuppliers();
    Duration hour = Duration.ofHours(1);
    EmitStrategy emit = EmitStrategy.onWindowUpdate();
    DslStoreFormat format = DslStoreFormat.HEADERS;
    StateStore store =
        switch (kind) {
          case KEY_VALUE -> suppliers.keyValueStore(new DslKeyValueParams("store", format)).get();
          case WINDOW ->
              suppliers
                  .windowStore(new DslWindowParams("store", hour, hour, false, emit, false, format))
                  .get();
          case SESSION ->
              suppliers.sessionStore(new DslSessionParams("store", hour, emit, format)).get();
        };
    var context = Contexts.create(task, Map.of("processing.guarantee", guarantee));
    context.setRecordContext(new ProcessorRecordContext(0, 7, 0, "input", new RecordHeaders()));
    store.init(context, store);
    opened.add(store);
    return store;
  }

  private static void write(StateStore store) {
    Bytes key = Bytes.wrap(new byte[] {1});
    if (store instanceof LsmKeyValueStore table) {
      table.put(key, key.get());
    } else if (store instanceof LsmWindowStore windows) {
      windows.put(key, key.get(), 0);
    } else {
      ((LsmSessionStore) store).put(new Windowed<>(key, new SessionWindow(0, 0)), key.get());
    }
  }
}
