package io.ashlar.testkit.postgres;

import io.ashlar.testkit.process.ChildProcessException;
import io.ashlar.testkit.server.ServerProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.tukaani.xz.XZInputStream;

/**
 * The programs of PostgreSQL, from an archive on the class path. Unpacking takes seconds, so the
 * result is kept in the temporary folder for later runs.
 */
final class PostgresBinaries {
  private PostgresBinaries() {}

  /** Returns the archive for this system, or empty if the class path has none. */
  static Optional<URL> archive() {
    String name = archiveName(System.getProperty("os.name"), System.getProperty("os.arch"));
    return Optional.ofNullable(PostgresBinaries.class.getClassLoader().getResource(name));
  }

  static String archiveName(String system, String architecture) {
    String kernel = system.toLowerCase(Locale.ROOT).split(" ", -1)[0].replace("mac", "darwin");
    return "postgres-" + kernel + (architecture.equals("aarch64") ? "-arm_64" : "-x86_64") + ".txz";
  }

  /** Unpacks an archive below a folder unless it is already there, and returns its programs. */
  static Path unpack(URL archive, Path parent) throws IOException {
    byte[] packed;
    try (InputStream stream = archive.openStream()) {
      packed = stream.readAllBytes();
    }
    String version = Integer.toHexString(Arrays.hashCode(packed));
    Path home = parent.resolve("postgres-" + version + "-" + System.getProperty("user.name"));
    Path programs = home.resolve("bin");
    if (!Files.exists(programs)) {
      Path draft = Files.createTempDirectory(parent, "postgres-unpacking-");
      try {
        run(List.of("tar", "-xf", "-"), draft, new XZInputStream(new ByteArrayInputStream(packed)));
        draft.toFile().setReadable(true, false);
        draft.toFile().setExecutable(true, false);
        Files.move(draft, home, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException e) {
        if (!Files.exists(programs)) { // Otherwise another JVM was faster.
          throw e;
        }
      } finally {
        ServerProcess.delete(draft.toFile());
      }
    }
    return programs;
  }

  /** Runs a program to its end, and throws its output if it fails. */
  static void run(List<String> command, Path directory, InputStream input) throws IOException {
    Process process =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    try (OutputStream sink = process.getOutputStream()) {
      input.transferTo(sink);
    }
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new ChildProcessException(
          "failed: " + String.join(" ", command) + System.lineSeparator() + output);
    }
  }
}
