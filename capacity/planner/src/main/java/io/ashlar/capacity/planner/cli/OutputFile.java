package io.ashlar.capacity.planner.cli;

import io.ashlar.capacity.planner.text.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Optional;

/** Writes the files that options name. */
final class OutputFile {
  private OutputFile() {}

  /** Rejects an output that would overwrite an input. */
  static void checkDistinct(Path input, Optional<Path> output) throws IOException {
    if (output.isPresent()
        && Files.exists(input)
        && Files.exists(output.get())
        && Files.isSameFile(input, output.get())) {
      throw new IOException("cannot write " + output.get() + ": it is the input");
    }
  }

  static void write(Path file, String text, OpenOption... options) throws IOException {
    write(file, text.getBytes(StandardCharsets.UTF_8), options);
  }

  /**
   * Writes a file and creates its folder if there is none.
   *
   * @throws IOException if it cannot be written; the message is one for users
   */
  static void write(Path file, byte[] content, OpenOption... options) throws IOException {
    try {
      Path folder = file.getParent();
      if (folder != null && !Files.isDirectory(folder)) {
        if (Files.exists(folder)) {
          throw new NotDirectoryException(folder.toString());
        }
        Files.createDirectories(folder);
      }
      Files.write(file, content, options);
    } catch (IOException e) {
      throw new IOException("cannot write " + file + ": " + TextFile.reason(e), e);
    }
  }
}
