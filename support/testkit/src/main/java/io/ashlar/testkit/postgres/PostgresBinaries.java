package io.ashlar.testkit.postgres;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ashlar.testkit.process.ChildProcessException;
import io.ashlar.testkit.server.ServerProcess;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URL;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.tukaani.xz.XZInputStream;

/**
 * Extracts the PostgreSQL binaries from an archive on the class path. Unpacking takes seconds, so
 * the result is cached in the temporary folder for later runs.
 *
 * <p>Other users can write to that folder, and cleaners delete old files from it. The cache is
 * therefore used only if it belongs to the current user alone, and its files are compared with a
 * manifest before each use.
 */
final class PostgresBinaries {
  private static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
  private static final Set<PosixFilePermission> SHARED_WRITE =
      Set.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE);

  private PostgresBinaries() {}

  /** Returns the archive for this system, or empty if the class path has none. */
  static Optional<URL> archive() {
    return Optional.ofNullable(PostgresBinaries.class.getClassLoader().getResource(archiveName()));
  }

  /** Returns the archive for this system inside a jar that is not on the class path. */
  static URL archiveIn(Path jar) throws IOException {
    return URI.create("jar:" + jar.toUri() + "!/" + archiveName()).toURL();
  }

  private static String archiveName() {
    return archiveName(System.getProperty("os.name"), System.getProperty("os.arch"));
  }

  static String archiveName(String system, String architecture) {
    String kernel = system.toLowerCase(Locale.ROOT).split(" ", -1)[0].replace("mac", "darwin");
    return "postgres-" + kernel + (architecture.equals("aarch64") ? "-arm_64" : "-x86_64") + ".txz";
  }

  /**
   * Returns the current user's cache, which lies next to a server's temporary folder. If another
   * user could have written to the cache, this returns the server's folder instead, so that the
   * server gets a copy of its own.
   *
   * @param serverFolder a private folder that this process has created
   */
  static Path privateCache(Path serverFolder) throws IOException {
    UserPrincipal user = Files.getOwner(serverFolder);
    Path cache =
        serverFolder.resolveSibling("ashlar-cache-" + user.getName().replaceAll("\\W", "_"));
    boolean isPosix = cache.getFileSystem().supportedFileAttributeViews().contains("posix");
    try {
      return isPosix ? Files.createDirectory(cache, OWNER_ONLY) : Files.createDirectory(cache);
    } catch (FileAlreadyExistsException exists) {
      boolean isPrivate =
          Files.getOwner(cache, NOFOLLOW_LINKS).equals(user)
              && Files.isDirectory(cache, NOFOLLOW_LINKS)
              && (!isPosix
                  || Collections.disjoint(Files.getPosixFilePermissions(cache), SHARED_WRITE));
      return isPrivate ? cache : serverFolder;
    }
  }

  /**
   * Unpacks an archive into a cache unless an intact copy is there, and returns the folder of its
   * programs. A file lock excludes other processes, and the monitor excludes other threads.
   */
  static synchronized Path unpack(URL archive, Path cache) throws IOException {
    byte[] packed;
    try (InputStream stream = archive.openStream()) {
      packed = stream.readAllBytes();
    }
    Path home = cache.resolve("postgres-" + Integer.toHexString(Arrays.hashCode(packed)));
    Path manifest = Path.of(home + ".manifest");
    try (FileChannel lock = FileChannel.open(cache.resolve("lock"), CREATE, WRITE)) {
      lock.lock();
      if (!matches(home, manifest)) {
        InputStream tar = new XZInputStream(new ByteArrayInputStream(packed));
        ServerProcess.delete(home.toFile());
        run(List.of("tar", "--no-same-owner", "-xf", "-"), Files.createDirectory(home), tar);
        // The manifest comes last, so that an interrupted unpacking is repeated.
        Files.writeString(manifest, describe(home));
      }
    }
    return home.resolve("bin");
  }

  private static boolean matches(Path home, Path manifest) {
    try {
      return Files.readString(manifest).equals(describe(home));
    } catch (IOException missingOrUnreadable) {
      return false;
    }
  }

  /** Lists the name, size, modification time and execute permission of each file. */
  private static String describe(Path home) throws IOException {
    try (Stream<Path> paths = Files.walk(home)) {
      return paths
          .sorted()
          .map(Path::toFile)
          .filter(File::isFile)
          .map(file ->
              file + " " + file.length() + " " + file.lastModified() + " " + file.canExecute())
          .collect(Collectors.joining("\n"));
    }
  }

  /** Runs a program to its end, and throws its output if it fails. */
  static void run(List<String> command, Path directory, InputStream input) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
    builder.environment().putAll(ServerProcess.C_LOCALE);
    Process process = builder.start();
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
