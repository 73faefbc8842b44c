package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.harness.fork.SharedFolder;
import io.ashlar.benchmarks.suites.lsm.StoreSubject.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stores that contain all keys and have finished their compactions. The first fork of a run that
 * needs such a store fills it, the others copy its files. This leaves more time for measurements,
 * and all forks of a system read the same tree.
 */
final class FilledStores {
  private FilledStores() {}

  /**
   * Opens a filled store.
   *
   * @param adapter class name of the adapter
   * @param settings settings of the store
   * @param keys number of keys
   * @param folder an empty folder for its files
   */
  static StoreSubject open(String adapter, Settings settings, int keys, Path folder) {
    Path shared = SharedFolder.path();
    if (shared == null) {
      return load(adapter, settings, keys, folder);
    }
    copy(filled(adapter, settings, keys, shared), folder);
    return open(adapter, settings, folder);
  }

  /** Opens a store that this fork has filled, with the same parameters. */
  static StoreSubject load(String adapter, Settings settings, int keys, Path folder) {
    fill(adapter, settings, keys, folder);
    return open(adapter, settings, folder);
  }

  private static StoreSubject open(String adapter, Settings settings, Path folder) {
    StoreSubject store = StoreSubject.named(adapter);
    store.open(folder, settings);
    return store;
  }

  private static void fill(String adapter, Settings settings, int keys, Path folder) {
    try (StoreSubject store = StoreSubject.named(adapter)) {
      store.open(folder, settings);
      Entries.load(store, keys);
    }
  }

  private static Path filled(String adapter, Settings settings, int keys, Path shared) {
    Path filled = shared.resolve(adapter + "-" + keys + (settings.ownOrder() ? "-own-order" : ""));
    try {
      if (!Files.exists(filled)) {
        Path unfinished = Files.createTempDirectory(shared, "unfinished");
        fill(adapter, settings, keys, unfinished);
        Files.move(unfinished, filled);
      }
      return filled;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void copy(Path from, Path to) {
    try (Stream<Path> tree = Files.walk(from)) {
      List<Path> rest = tree.filter(path -> !path.equals(from)).toList();
      for (Path path : rest) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
