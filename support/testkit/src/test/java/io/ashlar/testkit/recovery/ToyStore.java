package io.ashlar.testkit.recovery;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The simplest durable store: each commit writes all entries to a new file that replaces the old.
 */
final class ToyStore implements DurableStore {
  enum Mutant {
    NONE,
    /** Renames the new file before its bytes are durable. */
    RENAMES_BEFORE_FORCE,
    /** Acknowledges a commit whose name is not durable. */
    FORCES_NO_NAMES,
    /** Writes over the only copy. */
    WRITES_IN_PLACE,
    /** Continues after an fsync that has failed. */
    IGNORES_FAILED_FORCES,
    /** Reports a failed fsync, but only repeats the fsync when the commit is retried. */
    RETRIES_ONLY_THE_FORCE,
    /** Does not store empty values. */
    DROPS_EMPTY_VALUES
  }

  private final Path directory;
  private final Mutant mutant;
  private final TreeMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
  private boolean forceFailed;

  ToyStore(Path directory, Mutant mutant) throws IOException {
    this.directory = directory;
    this.mutant = mutant;
    if (!Files.exists(directory)) {
      Files.createDirectory(directory);
    }
    forceNames(directory.getParent());
    Path data = directory.resolve("data");
    if (Files.exists(data)) {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(data));
      while (bytes.hasRemaining()) {
        entries.put(read(bytes), read(bytes));
      }
      // A killed process leaves a name that is only in memory.
      forceNames(directory);
    }
  }

  private static byte[] read(ByteBuffer bytes) {
    byte[] part = new byte[bytes.getInt()];
    bytes.get(part);
    return part;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    if (value.length > 0 || mutant != Mutant.DROPS_EMPTY_VALUES) {
      entries.put(key, value);
    }
  }

  @Override
  public void delete(byte[] key) {
    entries.remove(key);
  }

  @Override
  public void commit() throws IOException {
    if (forceFailed && mutant == Mutant.RETRIES_ONLY_THE_FORCE) {
      forceNames(directory);
      return;
    }
    Path data = directory.resolve("data");
    Path next = mutant == Mutant.WRITES_IN_PLACE ? data : directory.resolve("next");
    try (FileChannel file = FileChannel.open(next, CREATE, WRITE, TRUNCATE_EXISTING)) {
      for (Map.Entry<byte[], byte[]> entry : entries.entrySet()) {
        write(file, entry.getKey());
        write(file, entry.getValue());
      }
      if (mutant != Mutant.RENAMES_BEFORE_FORCE) {
        force(file);
      }
    }
    if (mutant != Mutant.WRITES_IN_PLACE) {
      Files.move(next, data, ATOMIC_MOVE);
    }
    if (mutant != Mutant.FORCES_NO_NAMES) {
      forceNames(directory);
    }
  }

  private static void write(FileChannel file, byte[] part) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + part.length);
    bytes.putInt(part.length).put(part).flip();
    while (bytes.hasRemaining()) {
      file.write(bytes);
    }
  }

  private void forceNames(Path names) throws IOException {
    try (FileChannel channel = FileChannel.open(names, READ)) {
      force(channel);
    }
  }

  private void force(FileChannel file) throws IOException {
    try {
      file.force(true);
    } catch (IOException e) {
      forceFailed = true;
      if (mutant != Mutant.IGNORES_FAILED_FORCES) {
        throw e;
      }
    }
  }

  @Override
  public List<Map.Entry<byte[], byte[]>> scan() {
    return List.copyOf(entries.entrySet());
  }

  @Override
  public void close() {}
}
