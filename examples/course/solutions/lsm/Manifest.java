package io.ashlar.examples.course.homework.lsm;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ashlar.examples.course.homework.Directories;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The file that lists the numbers of the store's tables, newest first. A file system cannot replace
 * several tables atomically, but it can replace this one file by renaming another.
 */
final class Manifest {
  private static final String NAME = "MANIFEST";

  private Manifest() {}

  static List<Long> read(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    return Files.notExists(file)
        ? List.of()
        : Files.readAllLines(file).stream().map(Long::valueOf).toList();
  }

  static void write(Path directory, List<Long> tables) throws IOException {
    Path next = directory.resolve(NAME + ".next");
    Files.write(next, tables.stream().map(String::valueOf).toList());
    try (FileChannel written = FileChannel.open(next, WRITE)) {
      written.force(true); // Otherwise the new name could reach the disk before the content.
    }
    Files.move(next, directory.resolve(NAME), ATOMIC_MOVE);
    Directories.sync(directory); // The caller is about to delete what the old manifest needs.
  }
}
