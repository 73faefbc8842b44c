package io.ashlar.examples.course.homework;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ashlar.testkit.recovery.RecoverableLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The finished half of the write-ahead log; {@link SimpleLog} is the half that you write. There is
 * one file for each generation of records: {@code 1.log}, {@code 2.log} and so on.
 */
public final class LogFiles implements RecoverableLog {
  private final Path directory;
  private final List<byte[]> recovered;
  private long generation;
  private FileChannel file;
  private boolean failed;

  /** Opens the log in an existing directory, which must have no other files. */
  public LogFiles(Path directory) throws IOException {
    this.directory = directory;
    List<Long> generations = generations();
    generation = generations.isEmpty() ? 1 : generations.getLast();
    file = FileChannel.open(path(generation), CREATE, READ, WRITE);
    try {
      recovered = SimpleLog.recover(file, ByteBuffer.wrap(Files.readAllBytes(path(generation))));
      sync();
      Directories.sync(directory);
      deleteOlderFiles();
    } catch (IOException | RuntimeException failure) {
      file.close();
      throw failure;
    }
  }

  /** Returns the records that the log had when it was opened, oldest first. */
  @Override
  public List<byte[]> recovered() {
    return recovered;
  }

  @Override
  public void append(byte[] record) throws IOException {
    begin();
    SimpleLog.append(file, record);
    failed = false;
  }

  @Override
  public void sync() throws IOException {
    begin();
    SimpleLog.sync(file);
    failed = false;
  }

  /** After a failure, the state of the disk is unknown, so the log accepts no further calls. */
  private void begin() throws IOException {
    if (failed) {
      throw new IOException("the log has failed before");
    }
    failed = true;
  }

  private List<Long> generations() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(path -> Long.valueOf(path.getFileName().toString().replace(".log", "")))
          .sorted()
          .toList();
    }
  }

  private Path path(long ofGeneration) {
    return directory.resolve(ofGeneration + ".log");
  }

  /** Discards all records, atomically and durably. */
  @Override
  public void recycle() throws IOException {
    begin();
    FileChannel next = FileChannel.open(path(generation + 1), CREATE, READ, WRITE);
    file.close();
    file = next;
    generation++;
    Directories.sync(directory);
    deleteOlderFiles();
    failed = false;
  }

  private void deleteOlderFiles() throws IOException {
    for (long older : generations()) {
      if (older < generation) {
        Files.delete(path(older));
      }
    }
    Directories.sync(directory);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
