package io.ashlar.examples.filesystem;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.StringJoiner;
import java.util.function.Supplier;

/** The commands {@code put}, {@code get}, {@code ls} and {@code rm}. */
public final class Shell {
  private Shell() {}

  /** Runs one command against the masters in {@code MASTERS}, by default those of the example. */
  public static void main(String[] arguments) {
    Console.launch(Shell::start, arguments.length == 0 ? new String[] {"help"} : arguments);
  }

  static Node start(Console console, Launcher launcher, Settings settings) {
    String masters = settings.text("MASTERS", Deployment.masters(settings.port(Deployment.PORT)));
    Client client = new Client(settings.with("MASTERS", masters));
    addTo(console, () -> client);
    return client::close;
  }

  static void addTo(Console console, Supplier<Client> client) {
    console.add(
        "put LOCAL PATH",
        "stores a local file",
        args -> put(client.get(), Path.of(args.get(0)), requireDecoded(args.get(1))));
    console.add(
        "get PATH LOCAL",
        "fetches a file",
        args -> get(client.get(), requireDecoded(args.get(0)), Path.of(args.get(1))));
    console.add(
        "ls [PREFIX]",
        "lists files",
        args -> list(client.get(), args.isEmpty() ? "/" : args.get(0)));
    console.add(
        "rm PATH",
        "removes a file",
        args -> {
          client.get().remove(requireDecoded(args.get(0)));
          return "removed " + args.get(0);
        });
  }

  /**
   * Rejects a path that the JVM could not decode. In the C locale, it replaces each non-ASCII byte
   * with U+FFFD, so different names would become equal.
   */
  private static String requireDecoded(String path) {
    if (path.indexOf(0xFFFD) >= 0) {
      throw new IllegalArgumentException(
          "the path is not valid in this locale; set LC_ALL=C.UTF-8");
    }
    return path;
  }

  private static String put(Client client, Path local, String path) throws IOException {
    if (!Files.exists(local) || Files.isDirectory(local)) {
      throw new IllegalArgumentException("there is no local file " + local);
    }
    try (InputStream in = Files.newInputStream(local)) {
      client.put(path, in);
    }
    return "stored " + path;
  }

  /** A failed download leaves the local file as it was. Links and permissions are kept. */
  private static String get(Client client, String path, Path named) throws IOException {
    boolean exists = Files.exists(named);
    Path local = exists ? named.toRealPath() : named.toAbsolutePath();
    if (exists ? !Files.isRegularFile(local) : !Files.isDirectory(local.resolveSibling("."))) {
      throw new IllegalArgumentException(named + " is no regular file in a folder that exists");
    }
    Path partial = Path.of(local + "." + ProcessHandle.current().pid() + ".partial");
    try {
      try (OutputStream out = Files.newOutputStream(partial)) {
        if (exists) {
          Files.setPosixFilePermissions(partial, Files.getPosixFilePermissions(local));
        }
        client.get(path, out);
      }
      Files.move(partial, local, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(partial);
    }
    return "wrote " + named;
  }

  private static String list(Client client, String prefix) {
    StringJoiner lines = new StringJoiner("\n").add("          bytes  chunks  replicas  path");
    for (Namespace.FileStatus file : client.list(prefix)) {
      lines.add(
          "%,15d %7d %9d  %s"
              .formatted(file.length(), file.chunks(), file.replicas(), file.path()));
    }
    return lines.toString();
  }
}
