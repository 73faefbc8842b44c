package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceRecorderTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"own.trace", "own.trace.gz"})
  void writesOneNumberForEachRequest(String name) throws Exception {
    Path file = folder.resolve(name);

    try (TraceRecorder recorder = TraceRecorder.to(file)) {
      LongStream.range(0, 20_000).forEach(recorder::request);
      recorder.request(7);
      recorder.request("a name");
      assertThat(recorder.requests()).isEqualTo(20_002);
    }

    long[] keys = RecordedTrace.read(file);
    assertThat(keys).hasSize(20_002).startsWith(0, 1, 2).endsWith(7, "a name".hashCode());
  }

  @Test
  void losesNoRequestOfManyThreads() throws Exception {
    Path file = folder.resolve("threads.trace");

    try (TraceRecorder recorder = TraceRecorder.to(file)) {
      List<Thread> threads =
          IntStream.range(0, 4)
              .mapToObj(t ->
                  new Thread(() ->
                      LongStream.range(t * 50_000L, t * 50_000L + 50_000)
                          .forEach(recorder::request)))
              .toList();
      threads.forEach(Thread::start);
      for (Thread thread : threads) {
        thread.join();
      }
    }

    long[] keys = RecordedTrace.read(file);
    assertThat(LongStream.of(keys).sorted()).hasSize(200_000).doesNotHaveDuplicates();
  }

  @Test
  void affectsNoCallerOnceItIsClosed() throws Exception {
    Path file = folder.resolve("closed.trace");
    TraceRecorder recorder = TraceRecorder.to(file);
    recorder.request(1L);
    recorder.close();

    recorder.request(2L);
    recorder.close();

    assertThat(Files.size(file)).isEqualTo(Long.BYTES);
    assertThat(recorder).hasToString("TraceRecorder[file=" + file + ", requests=1]");
  }

  @Test
  void saysWhichFileCannotBeWritten() {
    Path file = folder.resolve("no folder").resolve("own.trace");

    assertThatThrownBy(() -> TraceRecorder.to(file))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessage(file + ": no such file");
  }
}
