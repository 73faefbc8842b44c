package io.ashlar.examples.course.homework;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** The fsync of a directory, for which Java has no method of its own. */
public final class Directories {
  private Directories() {}

  /**
   * Makes the names in a directory durable. Until then, a power loss can undo any creation,
   * renaming or deletion of a file there, even if a later one survives. An fsync of the file itself
   * covers only its content.
   */
  public static void sync(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory)) {
      channel.force(true);
    }
  }
}
