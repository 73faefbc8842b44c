package io.ashlar.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LineCollectorTest {
  private static final long TIMEOUT_NANOS = TimeUnit.HOURS.toNanos(1);

  private Pipe pipe;
  private long nowNanos;

  @BeforeEach
  void openPipe() throws IOException {
    pipe = Pipe.open();
  }

  @AfterEach
  void closePipe() throws IOException {
    pipe.sink().close();
  }

  @Test
  void acceptsUnixAndWindowsLineEndings() throws InterruptedException {
    assertThat(collect(bytes("unix\nwindows\r\n\ngrüße\ntorn"), 100).lines())
        .containsExactly("unix", "windows", "", "grüße");
  }

  @Test
  void keepsTheNewestLinesWhenThereAreMany() throws InterruptedException {
    assertThat(collect(bytes("1\n2\n3\n4\n5\n"), 4).lines()).containsExactly("3", "4", "5");
  }

  @Test
  void keepsWhatCameBeforeAPipeBroke() throws InterruptedException {
    InputStream broken =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw new IOException("broken pipe");
          }
        };

    assertThat(collect(new SequenceInputStream(bytes("a\nb"), broken), 100).lines())
        .containsExactly("a");
  }

  @Test
  void eachLineRestartsTheTimeout() throws InterruptedException {
    LineCollector collector =
        collector(() -> {
          printLine();
          return nowNanos += TIMEOUT_NANOS / 10;
        });

    assertThat(collector.awaitLines(50, TIMEOUT_NANOS)).isTrue();
    assertThat(nowNanos).isGreaterThan(TIMEOUT_NANOS);
  }

  @Test
  void silenceEndsTheWait() throws InterruptedException {
    LineCollector collector = collector(() -> nowNanos += TIMEOUT_NANOS);

    assertThat(collector.awaitLines(1, TIMEOUT_NANOS)).isFalse();
  }

  @Test
  void anotherWaitIsRetriedUntilAnAttemptBringsNoLine() throws InterruptedException {
    LineCollector collector = collector(() -> nowNanos);
    AtomicInteger attempts = new AtomicInteger();

    boolean hasSucceeded =
        collector.retryWhileLinesArrive(() -> {
          if (attempts.incrementAndGet() <= 3) {
            printLine();
            collector.awaitLines(attempts.get(), TIMEOUT_NANOS);
          }
          return false;
        });

    assertThat(hasSucceeded).isFalse();
    assertThat(attempts).hasValue(4);
  }

  private static LineCollector collect(InputStream stream, int maxLines)
      throws InterruptedException {
    LineCollector collector =
        new LineCollector(stream, "collector under test", maxLines, System::nanoTime);
    assertThat(collector.awaitEnd(System.nanoTime() + TimeUnit.SECONDS.toNanos(20))).isTrue();
    return collector;
  }

  private static InputStream bytes(String text) {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
  }

  private LineCollector collector(LongSupplier ticker) {
    return new LineCollector(
        Channels.newInputStream(pipe.source()), "lines", Integer.MAX_VALUE, ticker);
  }

  private void printLine() {
    try {
      pipe.sink().write(ByteBuffer.wrap(new byte[] {'\n'}));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
