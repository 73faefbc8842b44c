package io.ashlar.benchmarks.harness;

import io.ashlar.benchmarks.harness.fork.SharedFolder;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * The settings that all measurements of a run share.
 *
 * @param effort how long a measurement may take
 * @param libraries folder of the class paths, {@code target/lib}: {@code fork/} for every child
 *     JVM, {@code <suite>/<peer>/} for each peer
 * @param adapters class path entries with the adapters and benchmarks, but without any peer
 * @param scratch existing folder for files of measurements; the user of a file deletes it
 * @param jdk home of the JDK of the child JVMs
 * @param jvmFlags heap size of every child JVM, the same for all subjects
 * @param notes receives lines for the console
 */
public record Session(
    Effort effort,
    Path libraries,
    List<Path> adapters,
    Path scratch,
    Path jdk,
    List<String> jvmFlags,
    Consumer<String> notes) {

  public Session {
    adapters = List.copyOf(adapters);
    jvmFlags = List.copyOf(jvmFlags);
  }

  /** Returns a session of the same run whose forks use other code. */
  Session with(Path otherLibraries, List<Path> otherAdapters) {
    List<String> flags = jvmFlags.stream().map(SharedFolder::forEarlierBuild).toList();
    return new Session(effort, otherLibraries, otherAdapters, scratch, jdk, flags, notes);
  }
}
