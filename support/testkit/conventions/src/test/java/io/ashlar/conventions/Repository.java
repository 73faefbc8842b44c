package io.ashlar.conventions;

import java.io.File;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Reads the files of all modules, for the checks that concern the whole repository. */
final class Repository {
  static final Path ROOT = MarkdownSnippets.moduleDirectory().resolve("../../..").normalize();

  private Repository() {}

  static String textOf(Path file) {
    return String.join("\n", MarkdownSnippets.linesOf(file));
  }

  /** Skips the build's output, which other modules are changing while a test runs. */
  static Stream<Path> filesIn(File folder, String suffix) {
    return Stream.ofNullable(folder.listFiles())
        .flatMap(Stream::of)
        .filter(file -> !file.getName().equals("target") && !file.getName().startsWith("."))
        .flatMap(file -> file.isDirectory() ? filesIn(file, suffix) : Stream.of(file.toPath()))
        .filter(file -> file.toString().endsWith(suffix));
  }
}
