package io.ashlar.storage.log.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class UninterruptibleChannelTest {
  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path path = disk.getPath("/file");

  @AfterEach
  void leaveNoInterruptBehind() {
    Thread.interrupted();
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(java.nio.charset.StandardCharsets.US_ASCII));
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new SplittableRandom(length).nextBytes(bytes);
    return bytes;
  }

  @Test
  void readsWhatItHasWritten() throws IOException {
    try (UninterruptibleChannel file = UninterruptibleChannel.create(path)) {
      file.write(bytes("0123456789"), 0);
      file.write(bytes("ab"), 4);

      ByteBuffer target = ByteBuffer.allocate(4);
      assertThat(file.read(target, 3)).isEqualTo(4);
      assertThat(new String(target.array(), java.nio.charset.StandardCharsets.US_ASCII))
          .isEqualTo("3ab6");
      assertThat(file.read(ByteBuffer.allocate(4), 8)).isEqualTo(2);
      assertThat(file.size()).isEqualTo(10);

      file.truncate(5);
      assertThat(Files.readString(path)).isEqualTo("0123a");
    }
  }

  /** Fails without the loop in {@code transfer}. */
  @Test
  void completesPartialReadsAndWrites() throws IOException {
    byte[] written = random(300_000);
    disk.inject(FileFault.shortTransfer(7001), operation -> true);

    try (UninterruptibleChannel file = UninterruptibleChannel.create(path)) {
      file.write(ByteBuffer.wrap(written), 5);
      byte[] read = new byte[written.length];
      file.read(ByteBuffer.wrap(read), 5);

      assertThat(read).isEqualTo(written);
    }
  }

  /** Fails if {@code runUninterruptibly} does not open the file again, or forgets the interrupt. */
  @ParameterizedTest
  @EnumSource(names = {"READ", "WRITE", "TRUNCATE", "FORCE"})
  void everyOperationSurvivesAnInterruptAndPreservesTheFlag(OperationKind kind) throws IOException {
    try (UninterruptibleChannel file = UninterruptibleChannel.create(path)) {
      disk.injectAt(1, FileFault.interrupt(), kind);

      file.write(bytes("precious"), 0);
      file.truncate(5);
      ByteBuffer target = ByteBuffer.allocate(5);
      file.read(target, 0);
      file.force(true);

      assertThat(Thread.interrupted()).isTrue();
      assertThat(target.array())
          .isEqualTo("preci".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
      forceNames();
      assertThat(Files.readString(afterPowerLoss())).isEqualTo("preci");
    }
  }

  private void forceNames() {
    try (UninterruptibleChannel names = UninterruptibleChannel.openToForce(disk.getPath("/"))) {
      names.force(true);
    }
  }

  private Path afterPowerLoss() {
    return disk.crash(CrashPolicy.LOSE_UNSYNCED, new SplittableRandom(1)).getPath("/file");
  }

  @Test
  void worksInAThreadThatIsInterruptedAlready() throws IOException {
    try (UninterruptibleChannel file = UninterruptibleChannel.create(path)) {
      Thread.currentThread().interrupt();

      file.write(bytes("abc"), 0);
      file.force(false);

      assertThat(Thread.interrupted()).isTrue();
      assertThat(Files.readString(path)).isEqualTo("abc");
    }
  }

  /** Real files, and interrupts that come at any moment, also in the middle of another's read. */
  @Test
  void readsStayCorrectUnderConstantInterrupts(@TempDir Path directory) throws Exception {
    byte[] written = random(1 << 16);
    AtomicBoolean done = new AtomicBoolean();
    AtomicReference<Throwable> failure = new AtomicReference<>();
    try (UninterruptibleChannel file = UninterruptibleChannel.create(directory.resolve("file"))) {
      file.write(ByteBuffer.wrap(written), 0);
      List<Thread> readers = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        int first = i;
        readers.add(
            new Thread(() -> {
              byte[] read = new byte[4096];
              for (int n = 0; n < 3000; n++) {
                int from = (first + n) % 15 * 4096;
                file.read(ByteBuffer.wrap(read), from);
                if (n % 100 == 0) {
                  file.write(ByteBuffer.wrap(written, from, 4096), from);
                }
                if (!Arrays.equals(read, Arrays.copyOfRange(written, from, from + 4096))) {
                  throw new AssertionError("other bytes at " + from);
                }
              }
            }));
      }
      readers.forEach(reader -> reader.setUncaughtExceptionHandler((thread, e) -> failure.set(e)));
      Thread interrupter =
          new Thread(() -> {
            while (!done.get()) {
              readers.forEach(Thread::interrupt);
              Thread.yield();
            }
          });
      readers.forEach(Thread::start);
      interrupter.start();
      for (Thread reader : readers) {
        reader.join();
      }
      done.set(true);
      interrupter.join();
    }

    assertThat(failure.get()).isNull();
  }

  /** An interrupt at the same time as an error must not turn it into a success. */
  @Test
  void interruptedFsyncReportsTheErrorFromASecondDescriptor() {
    try (UninterruptibleChannel file = UninterruptibleChannel.create(path)) {
      file.write(bytes("lost"), 0);
      disk.injectAt(1, FileFault.interrupt(), OperationKind.FORCE);
      disk.injectAt(2, FileFault.ioError(), OperationKind.FORCE);

      assertThatThrownBy(() -> file.force(true))
          .isInstanceOf(StorageException.class)
          .hasMessage("cannot fsync /file")
          .hasStackTraceContaining("Input/output error");
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void errorsNameTheFileAndWhatFailed() {
    try (UninterruptibleChannel file = UninterruptibleChannel.create(path)) {
      disk.injectAt(1, FileFault.noSpace(), OperationKind.WRITE);
      assertThatThrownBy(() -> file.write(bytes("x"), 0))
          .isInstanceOf(StorageException.class)
          .hasMessage("cannot write /file")
          .hasRootCauseMessage("No space left on device");
    }
    assertThatThrownBy(() -> UninterruptibleChannel.create(path))
        .isInstanceOf(StorageException.class)
        .hasMessage("cannot create /file");
    assertThatThrownBy(() -> UninterruptibleChannel.openToRead(disk.getPath("/none")))
        .isInstanceOf(StorageException.class)
        .hasMessage("cannot open /none");
  }

  @Test
  void closedFileRejectsOperations() {
    UninterruptibleChannel file = UninterruptibleChannel.create(path);
    file.force(true);
    file.close();
    file.close();

    assertThatThrownBy(file::size)
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("/file is closed");
    assertThatThrownBy(() -> file.force(true)).isInstanceOf(IllegalStateException.class);
  }

  /**
   * The JDK keeps a buffer outside of the heap for each thread that does I/O with an array, as
   * large as its largest transfer. Fails if {@code transfer} gives all bytes to the channel at
   * once.
   */
  @Test
  void threadLocalDirectBuffersStaySmallWithManyThreads() {
    long[] largest = {0};
    disk.onOperation(operation -> largest[0] = Math.max(largest[0], operation.length()));

    try (UninterruptibleChannel file = UninterruptibleChannel.create(disk.getPath("/large"))) {
      file.write(ByteBuffer.wrap(new byte[2 << 20]), 0);
      assertThat(file.read(ByteBuffer.wrap(new byte[2 << 20]), 0)).isEqualTo(2 << 20);
    }

    assertThat(largest[0]).isBetween(1L, 1L << 18);
  }
}
