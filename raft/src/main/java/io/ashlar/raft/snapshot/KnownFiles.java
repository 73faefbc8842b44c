package io.ashlar.raft.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The files of earlier snapshots, to which a new snapshot can have hard links.
 *
 * <p>A linked file takes its size and its checksum from the earlier manifest. That saves reading
 * it, and it also keeps a file that has become corrupt from getting a checksum that matches.
 */
final class KnownFiles {
  private final Map<Object, KnownFile> byKey = new HashMap<>();

  private record KnownFile(Path path, Manifest.Item item) {}

  /** Adds those files of a snapshot that still exist. */
  void add(Snapshot snapshot) throws IOException {
    for (Manifest.Item item : snapshot.manifest().files()) {
      Path path = snapshot.folder().resolve(item.name());
      if (Files.isRegularFile(path)) {
        byKey.put(key(path, item.name()), new KnownFile(path, item));
      }
    }
  }

  /** Returns the description of a file under its new name, or null if it is not a known file. */
  Manifest.@Nullable Item find(Path file, String name) throws IOException {
    KnownFile known = byKey.get(key(file, name));
    return known != null && Files.isSameFile(known.path, file)
        ? new Manifest.Item(name, known.item.size(), known.item.checksum())
        : null;
  }

  /** Windows has no file keys, so a link is recognized there only under the same name. */
  private static Object key(Path file, String name) throws IOException {
    Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    return key != null ? key : name;
  }
}
