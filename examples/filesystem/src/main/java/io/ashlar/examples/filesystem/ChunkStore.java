package io.ashlar.examples.filesystem;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas on one disk, each in a file of its own. A file is a series of blocks, each preceded
 * by its checksum, and ends with the length of the chunk. It gets its name only when it is complete
 * and synced. Thread-safe.
 */
final class ChunkStore implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkStore.class);
  private static final int STORED_BLOCK_BYTES = Integer.BYTES + Block.BYTES;
  private static final String TEMPORARY = ".tmp";

  private final Path directory;
  private final FileChannel lock;

  /**
   * The replicas with a corrupt block. Their files stay until they are replaced, because their
   * other blocks may be the last intact copies.
   */
  private final Set<ChunkId> corrupt = ConcurrentHashMap.newKeySet();

  ChunkStore(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
    lock =
        FileChannel.open(
            directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (lock.tryLock() == null) {
      lock.close();
      throw new IOException("another chunk server uses " + directory);
    }
    for (String name : fileNames()) {
      if (name.endsWith(TEMPORARY)) {
        Files.delete(directory.resolve(name));
      }
    }
  }

  private List<String> fileNames() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }

  Chunks.Inventory inventory() throws IOException {
    Set<ChunkId> healthy = new HashSet<>();
    Set<ChunkId> damaged = new HashSet<>();
    for (String name : fileNames()) {
      ChunkId.parse(name).ifPresent(id -> (corrupt.contains(id) ? damaged : healthy).add(id));
    }
    return new Chunks.Inventory(healthy, damaged);
  }

  /** Returns a verified block, or null after the last one. */
  @Nullable Block read(ChunkId id, int number) throws IOException {
    try (FileChannel file = FileChannel.open(directory.resolve(id.toString()))) {
      int length = readAt(file, file.size() - Integer.BYTES, Integer.BYTES).getInt();
      int blocks = new Chunk(id, length, List.of()).blockCount();
      if (length <= 0 || file.size() != length + (blocks + 1L) * Integer.BYTES) {
        throw new IOException("the file has the wrong length");
      } else if (number >= blocks) {
        return null;
      }
      long position = (long) number * STORED_BLOCK_BYTES;
      int checksum = readAt(file, position, Integer.BYTES).getInt();
      byte[] bytes = new byte[Math.min(Block.BYTES, length - number * Block.BYTES)];
      readInto(ByteBuffer.wrap(bytes), file, position + Integer.BYTES);
      Block block = new Block(bytes, checksum);
      if (!block.isValid(id, number)) {
        throw new IOException("block " + number + " has a wrong checksum");
      }
      return block;
    } catch (NoSuchFileException | ClosedByInterruptException e) {
      throw e;
    } catch (IOException e) {
      if (corrupt.add(id)) {
        LOG.warn("the replica {} is corrupt: {}", id, e.toString());
      }
      throw e;
    }
  }

  private static ByteBuffer readAt(FileChannel file, long position, int length) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(length);
    readInto(buffer, file, position);
    return buffer.flip();
  }

  private static void readInto(ByteBuffer buffer, FileChannel file, long position)
      throws IOException {
    while (buffer.hasRemaining()) {
      if (position < 0 || file.read(buffer, position + buffer.position()) < 0) {
        throw new EOFException("the file is truncated");
      }
    }
  }

  void delete(ChunkId id) throws IOException {
    Files.deleteIfExists(directory.resolve(id.toString()));
    corrupt.remove(id);
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }

  /** A replica that is being written. Closing it before {@link #commit} discards it. */
  final class Draft implements AutoCloseable {
    private final Chunk chunk;
    private final Path temporary;
    private final FileChannel file;
    private int blocks;
    private long length;

    Draft(Chunk chunk) throws IOException {
      this.chunk = chunk;
      temporary = directory.resolve(UUID.randomUUID() + TEMPORARY);
      file = FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    synchronized void append(Block block) throws IOException {
      if (!block.isValid(chunk.id(), blocks++)) {
        throw new IOException("a block of " + chunk.id() + " was corrupted on its way");
      }
      write(block.checksum(), block.bytes());
      length += block.bytes().length;
    }

    private void write(int prefix, byte[] bytes) throws IOException {
      ByteBuffer[] parts = {
        ByteBuffer.allocate(Integer.BYTES).putInt(0, prefix), ByteBuffer.wrap(bytes)
      };
      while (parts[0].hasRemaining() || parts[1].hasRemaining()) {
        file.write(parts);
      }
    }

    /** Makes the replica durable, in place of an earlier one. */
    synchronized void commit() throws IOException {
      if (length != chunk.length()) {
        throw new IOException(
            chunk.id() + " has ended after " + length + " of " + chunk.length() + " bytes");
      }
      write(chunk.length(), new byte[0]);
      file.force(false);
      Files.move(
          temporary, directory.resolve(chunk.id().toString()), StandardCopyOption.ATOMIC_MOVE);
      corrupt.remove(chunk.id());
      try (FileChannel folder = FileChannel.open(directory)) {
        folder.force(true);
      }
    }

    @Override
    public void close() throws IOException {
      file.close();
      Files.deleteIfExists(temporary);
    }
  }
}
