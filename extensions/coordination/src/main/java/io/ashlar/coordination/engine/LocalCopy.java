package io.ashlar.coordination.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.coordination.ConfigSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last valid version of a configuration in a file. Thread-safe. */
final class LocalCopy {
  private static final Logger LOG = LoggerFactory.getLogger(LocalCopy.class);

  // No key of a configuration contains this character.
  private static final String KEY = "@key";
  private static final String VERSION = "@version";
  private static final String CHECKSUM = "@checksum";

  private final Path file;
  private final String key;
  private final Outage outage;
  private final ReentrantLock lock = new ReentrantLock();

  /** Guarded by {@link #lock}. */
  private @Nullable ConfigSnapshot saved;

  LocalCopy(Scope scope, Path file, String key) {
    this.file = file;
    this.key = key;
    this.outage = new Outage(scope, "saving " + file);
  }

  /** Returns the saved version, or null if the file is absent or corrupt. */
  @Nullable ConfigSnapshot load() {
    try {
      byte[] content = Files.readAllBytes(file);
      String text = new String(content, UTF_8);
      if (content.length > 0 && !text.contains(CHECKSUM + "=") && !text.contains(VERSION + "=")) {
        throw new IllegalStateException(
            "localCopy="
                + file
                + " is no local copy, and would be overwritten: choose another file");
      }
      Map<String, String> fields = new HashMap<>(TextFormat.decode(content));
      if (!Objects.equals(fields.remove(CHECKSUM), checksum(fields))) {
        throw new IOException("its checksum is wrong");
      } else if (!key.equals(fields.remove(KEY))) {
        throw new IllegalStateException(
            "localCopy="
                + file
                + " belongs to another configuration than "
                + key
                + ": choose another file, or delete it");
      }
      long version = Long.parseLong(TextFormat.field(fields, VERSION));
      fields.remove(VERSION);
      return new ConfigSnapshot(version, fields);
    } catch (NoSuchFileException e) {
      return null;
    } catch (IOException | IllegalArgumentException e) {
      LOG.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("key", key)
          .addKeyValue("cause", e.toString())
          .log("the local copy {} of {} is ignored: {}", file, key, e.toString());
      return null;
    }
  }

  private static String checksum(Map<String, String> fields) {
    CRC32C crc = new CRC32C();
    crc.update(TextFormat.encode(fields));
    return Long.toHexString(crc.getValue());
  }

  /**
   * Saves the present version unless it is saved already. A failure is retried by the next call.
   */
  void save(Supplier<ConfigSnapshot> current) {
    lock.lock();
    try {
      ConfigSnapshot snapshot = current.get();
      if (!snapshot.equals(saved)) {
        Map<String, String> fields = new HashMap<>(snapshot.values());
        fields.put(KEY, key);
        fields.put(VERSION, Long.toString(snapshot.version()));
        fields.put(CHECKSUM, checksum(fields));
        replace(TextFormat.encode(fields));
        saved = snapshot;
        outage.end();
      }
    } catch (IOException e) {
      outage.record(e);
    } finally {
      lock.unlock();
    }
  }

  private void replace(byte[] content) throws IOException {
    Path directory = Objects.requireNonNull(file.getParent());
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
    }
    Path temporary = Files.createTempFile(directory, "config", ".tmp");
    try {
      Files.write(temporary, content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  void close() {
    outage.close();
  }
}
