package io.ashlar.examples.course.homework;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A simulated disk that counts bytes. It knows nothing about the formats of its files. */
final class LsmDisk {
  final CrashFileSystem files;
  final Path directory;
  long bytesRead;
  long bytesWritten;

  LsmDisk(CrashFileSystem files) {
    this.files = files;
    directory = files.getPath("/store");
    files.afterOperation(operation -> {
      if (operation.kind() == OperationKind.READ) {
        bytesRead += bytesReturnedBy(operation);
      } else if (operation.kind() == OperationKind.WRITE) {
        bytesWritten += operation.length();
      }
    });
  }

  static LsmDisk withEmptyDirectory() {
    LsmDisk disk = new LsmDisk(CrashFileSystem.create());
    try {
      Files.createDirectory(disk.directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    disk.files.sync();
    return disk;
  }

  /** A buffered stream asks for more bytes than a small file has. */
  private long bytesReturnedBy(FileOperation read) {
    try {
      long available = Files.size(files.getPath(read.path())) - read.position();
      return Math.max(0, Math.min(read.length(), available));
    } catch (IOException renamedWhileOpen) {
      return read.length();
    }
  }

  /** Returns the disk as a power loss at this moment could leave it. This disk stays as it is. */
  LsmDisk afterPowerLoss(CrashPolicy policy, SeededRandom random) {
    CrashFileSystem image = files.crash(policy, random);
    image.sync(); // Turns a kill into a power loss that all changes happen to survive.
    return new LsmDisk(image);
  }

  long bytesReadBy(Runnable action) {
    long before = bytesRead;
    action.run();
    return bytesRead - before;
  }

  long bytesWrittenBy(Runnable action) {
    long before = bytesWritten;
    action.run();
    return bytesWritten - before;
  }

  long bytesKept() {
    return content().values().stream().mapToLong(ByteBuffer::capacity).sum();
  }

  /** Returns the bytes of each file, by its name. */
  Map<String, ByteBuffer> content() {
    Map<String, ByteBuffer> content = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        content.put(
            directory.relativize(file).toString(), ByteBuffer.wrap(Files.readAllBytes(file)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return content;
  }
}
