package io.ashlar.examples.launcher;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts, kills and restarts the nodes of one example on this machine. Its child processes end with
 * this JVM.
 *
 * <p>Each node gets its name in {@code NODE}, and a folder of its own in {@code DIRECTORY}. Its log
 * lies next to that folder. If the launcher's own {@code DIRECTORY} is not set, all of them are in
 * a temporary folder, which {@link #close} deletes. Thread-safe.
 */
public final class Launcher implements AutoCloseable {
  /** Many JVMs share a few cores, so the optimizing compiler would cost more time than it saves. */
  private static final String JAVA_OPTIONS =
      "-Xms256m -Xmx512m -Xmn100m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"
          + " -XX:+ExitOnOutOfMemoryError -XX:+IgnoreUnrecognizedVMOptions"
          + " -XX:+UseTransparentHugePages";

  /** How long {@link #close} waits for the nodes after each signal. */
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(15);

  /** Where the nodes run. */
  public enum Mode {
    /** Each in a JVM of its own. */
    PROCESSES,
    /** All in this JVM. They cannot be suspended, and a kill closes them gracefully. */
    THREADS
  }

  /** The latest run of a node, and the action that starts its next one. */
  private record Entry(Incarnation incarnation, Runnable restart) {}

  private final Mode mode;
  private final Duration maxWait;
  private final boolean isTemporary;
  private final Path directory;

  // Guarded by this.
  private final Map<String, Entry> entries = new LinkedHashMap<>();

  /** The runs that were ended on purpose, so that {@link #awaitReady} does not wait for them. */
  private final Set<Incarnation> killed = new HashSet<>();

  private boolean isClosed;

  /** Creates a launcher without nodes. It reads {@code MODE} and {@code DIRECTORY}. */
  public Launcher(Settings settings) {
    mode = settings.choice("MODE", Mode.PROCESSES);
    maxWait = settings.maxWait();
    isTemporary = settings.text("DIRECTORY", "").isEmpty();
    try {
      directory =
          isTemporary
              ? Files.createTempDirectory("ashlar-example")
              : Files.createDirectories(settings.directory().toAbsolutePath());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** {@return the folder with the folders and logs of all nodes} */
  public Path directory() {
    return directory;
  }

  /** {@return where the nodes run} */
  public Mode mode() {
    return mode;
  }

  /**
   * Starts a node without waiting until it is ready. {@code JAVA_OPTIONS} in its settings replaces
   * the options of its JVM.
   *
   * @throws IllegalStateException if a node of this name runs, or this launcher is closed
   */
  public synchronized void start(String name, Class<? extends Node> type, Settings settings) {
    if (isClosed || isAlive(name)) {
      throw new IllegalStateException(isClosed ? "the launcher is closed" : name + " is running");
    }
    Settings nodeSettings = settings.with("NODE", name).with("DIRECTORY", directory.resolve(name));
    String[] options = nodeSettings.text("JAVA_OPTIONS", JAVA_OPTIONS).split(" +", -1);
    Incarnation incarnation =
        mode == Mode.THREADS
            ? new InProcess(type, nodeSettings)
            : new ChildProcess(type, nodeSettings, options);
    entries.put(name, new Entry(incarnation, () -> start(name, type, settings)));
  }

  /**
   * Adds a running server to the nodes, so that the same commands apply to it. The caller closes
   * it.
   */
  public synchronized void adopt(String name, int port, Runnable kill, Runnable restart) {
    Runnable start =
        () -> {
          if (isAlive(name)) {
            throw new IllegalStateException(name + " is running");
          }
          kill.run(); // If the server was killed from a shell, its owner still thinks that it runs.
          restart.run();
        };
    entries.put(name, new Entry(new AdoptedServer(port, kill), start));
  }

  /** Starts nodes that have ended, with their earlier settings and files, and waits for them. */
  public void restart(String... names) {
    Stream.of(names).forEach(name -> entry(name).restart.run());
    awaitReady(List.of(names));
  }

  /** Waits until all nodes that were not killed are ready; see {@link #awaitReady(List)}. */
  public void awaitReady() {
    awaitReady(names());
  }

  /**
   * Waits until some nodes are ready or were killed.
   *
   * @throws RuntimeException with the end of its log, as soon as one of them has failed
   */
  public void awaitReady(List<String> names) {
    Waits.until(
        () -> unreadyNodes(names) + " are ready (see the logs in " + directory + ")",
        maxWait,
        () -> unreadyNodes(names).isEmpty());
  }

  private synchronized List<String> unreadyNodes(List<String> names) {
    // Asks every node, because isReady throws for a failed one, which the others may be waiting
    // for.
    return names.stream()
        .filter(name -> !killed.contains(entry(name).incarnation))
        .filter(name -> !entry(name).incarnation.isReady())
        .toList();
  }

  /** Kills nodes at the same time, as {@code kill -9} does, and waits for their end. */
  public void kill(String... names) {
    end(Incarnation::kill, names);
  }

  /** Stops a node gracefully, as a deployment does, and waits for its end. */
  public void stop(String name) {
    end(Incarnation::terminate, name);
  }

  /**
   * Throws if one of some nodes is down or suspended, so that a command does not wait for it in
   * vain.
   */
  public void requireAlive(List<String> names) {
    for (String name : names) {
      if (!isAlive(name)) {
        throw new IllegalStateException(name + " is down; type start " + name);
      } else if (entry(name).incarnation instanceof ChildProcess child
          && child.probe() == State.SILENT) {
        throw new IllegalStateException(name + " is suspended; type resume " + name);
      }
    }
  }

  /** Throws as {@link #requireAlive} does, but only if no majority of some nodes is up. */
  public void requireMajority(List<String> names) {
    if (2 * names.stream().filter(name -> probe(name) == State.UP).count() <= names.size()) {
      requireAlive(names);
    }
  }

  /** Kills a node, and deletes its files. */
  public void wipe(String name) {
    kill(name);
    delete(directory.resolve(name));
  }

  /** Wipes and forgets a node that has left its cluster. */
  public synchronized void remove(String name) {
    wipe(name);
    entries.remove(name);
  }

  private void end(Consumer<Incarnation> signal, String... names) {
    List<Incarnation> victims = Stream.of(names).map(name -> entry(name).incarnation).toList();
    synchronized (this) {
      killed.addAll(victims);
    }
    victims.forEach(signal);
    Waits.until("the nodes have ended", () -> victims.stream().noneMatch(Incarnation::isAlive));
  }

  /** Stops all threads of a node, as a long garbage collection does. Unix only. */
  public void suspend(String name) {
    entry(name).incarnation.process().suspend();
  }

  /** Resumes a suspended node. */
  public void resume(String name) {
    entry(name).incarnation.process().resume();
  }

  /** {@return whether a node of this name runs or is suspended} */
  public synchronized boolean isAlive(String name) {
    Entry entry = entries.get(name);
    return entry != null && entry.incarnation.isAlive();
  }

  /** {@return the state of a node at this moment; an unknown node is down} */
  public State probe(String name) {
    Entry entry;
    synchronized (this) {
      entry = entries.get(name);
    }
    return entry == null ? State.DOWN : entry.incarnation.probe();
  }

  /** {@return the names of all nodes, in the order of their first start} */
  public synchronized List<String> names() {
    return List.copyOf(entries.keySet());
  }

  /** {@return the process id of a node that has its own JVM} */
  public long pid(String name) {
    return entry(name).incarnation.process().pid();
  }

  /** {@return a line for each node} */
  public synchronized String describe() {
    return names().stream()
        .map(name -> name + " is " + probe(name) + ", " + entry(name).incarnation)
        .collect(Collectors.joining("\n"));
  }

  private synchronized Entry entry(String name) {
    Entry entry = entries.get(name);
    if (entry == null) {
      throw new IllegalArgumentException(name + " is none of the nodes " + entries.keySet());
    }
    return entry;
  }

  /** Ends all nodes. If their files are kept, they get some seconds to stop gracefully. */
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    List<Incarnation> alive =
        entries.values().stream()
            .map(Entry::incarnation)
            .filter(node -> !(node instanceof AdoptedServer) && node.isAlive())
            .toList();
    if (!isTemporary) {
      alive.forEach(Incarnation::terminate);
      awaitEnd(alive);
    }
    alive.forEach(Incarnation::kill);
    awaitEnd(alive);
    if (isTemporary) {
      try {
        delete(directory);
      } catch (UncheckedIOException e) {
        System.err.println(directory + " was not deleted: " + e);
      }
    }
  }

  private static void delete(Path folder) {
    try (Stream<Path> files = Files.walk(Files.createDirectories(folder))) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void awaitEnd(List<Incarnation> nodes) {
    long end = System.nanoTime() + SHUTDOWN_TIMEOUT.toNanos();
    Waits.until(
        "the nodes have ended",
        () -> System.nanoTime() - end > 0 || nodes.stream().noneMatch(Incarnation::isAlive));
  }
}
