package io.ashlar.conventions;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A zip file with data that an earlier build has written, and that later builds must still read.
 *
 * <p>A missing sample is recorded, and its test then fails once so that the new file gets
 * committed. After a release, never replace a sample: add another one for the new format.
 *
 * <p>End the name of a new sample with the commit whose classes record it. Let its test assert what
 * the data means, such as when a value expires, because a misread field often still decodes.
 */
public final class FormatSample {
  private FormatSample() {}

  /** Creates the files of a sample with the current code. */
  @FunctionalInterface
  public interface Recorder {
    /** Writes the files into an empty directory. */
    void record() throws Exception;
  }

  /**
   * Extracts a sample.
   *
   * @param name the zip file, relative to the module's {@code src/test/samples}
   * @param directory an empty directory that receives the files
   * @param recorder fills that directory if the sample does not exist yet
   */
  public static void extract(String name, Path directory, Recorder recorder) throws Exception {
    Path sample = MarkdownSnippets.moduleDirectory().resolve("src/test/samples").resolve(name);
    if (!Files.exists(sample)) {
      recorder.record();
      Files.createDirectories(sample.resolveSibling(""));
      try (FileSystem zip = FileSystems.newFileSystem(sample, Map.of("create", "true"))) {
        copy(directory, zip.getPath("/"));
      }
      throw new AssertionError("Recorded " + sample + ". Commit it, and run the test again.");
    }
    try (FileSystem zip = FileSystems.newFileSystem(sample)) {
      copy(zip.getPath("/"), directory);
    }
  }

  /** Copies the content of a directory into an empty one, which may be on another file system. */
  public static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }
}
