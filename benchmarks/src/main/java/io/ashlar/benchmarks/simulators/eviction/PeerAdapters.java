package io.ashlar.benchmarks.simulators.eviction;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * A class loader with the jars of one peer and its adapter. It searches the peer's own jars first,
 * because the harness contains no peers, and no peer should run with another one's libraries.
 *
 * <p>This loader defines the adapter's class again, so that its references to the peer resolve
 * here. It shares only the JDK with the harness.
 */
final class PeerAdapters extends URLClassLoader {

  private PeerAdapters(URL[] jars) {
    super(jars, PeerAdapters.class.getClassLoader());
  }

  /**
   * Returns the loader of one peer.
   *
   * @param jars the jars of the peer, for example those in {@code target/lib/cache/caffeine}
   */
  static PeerAdapters of(List<Path> jars) {
    List<URL> urls = new ArrayList<>();
    for (Path jar : jars) {
      urls.add(url(jar));
    }
    urls.add(url(harness()));
    return new PeerAdapters(urls.toArray(URL[]::new));
  }

  /**
   * Returns the jars in a peer's folder.
   *
   * @throws IllegalStateException if the folder is missing or empty because the peers have not been
   *     built
   */
  static List<Path> jarsIn(Path folder) {
    if (Files.isDirectory(folder)) {
      try (Stream<Path> files = Files.list(folder)) {
        List<Path> jars = files.filter(f -> f.toString().endsWith(".jar")).sorted().toList();
        if (!jars.isEmpty()) {
          return jars;
        }
      } catch (IOException e) {
        throw new UncheckedIOException(folder + ": " + e.getMessage(), e);
      }
    }
    throw new IllegalStateException(
        "no jars in " + folder + "; build the peers with ./mvnw -Pbench package");
  }

  /** Returns {@code target/lib}, found from the harness's jar or class folder. */
  static Path libraries() {
    return harness().resolveSibling("lib");
  }

  /** Creates a cache of {@code maximumSize} entries with the named adapter. */
  LongPredicate cache(Class<? extends IntFunction<LongPredicate>> adapter, int maximumSize) {
    try {
      Object factory = loadClass(adapter.getName()).getConstructor().newInstance();
      return (LongPredicate) ((IntFunction<?>) factory).apply(maximumSize);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(adapter.getName() + " does not load: " + e, e);
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (name.startsWith("java.")) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> known = findLoadedClass(name);
      if (known != null) {
        return known;
      }
      try {
        return findClass(name);
      } catch (ClassNotFoundException notOfThePeer) {
        return super.loadClass(name, resolve);
      }
    }
  }

  private static Path harness() {
    try {
      return Path.of(
          PeerAdapters.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static URL url(Path path) {
    try {
      return new File(path.toString()).toURI().toURL();
    } catch (MalformedURLException e) {
      throw new IllegalStateException(e);
    }
  }
}
