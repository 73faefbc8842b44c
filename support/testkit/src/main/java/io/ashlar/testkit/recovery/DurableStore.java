package io.ashlar.testkit.recovery;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * An adapter through which {@link DurableStoreContract} tests your key-value store. Only one thread
 * uses it.
 */
public interface DurableStore extends AutoCloseable {
  /**
   * Sets the value of a key, as part of the next commit.
   *
   * @param key at least one byte
   * @param value may be empty
   * @throws IOException if that fails
   */
  void put(byte[] key, byte[] value) throws IOException;

  /**
   * Deletes a key if it exists, as part of the next commit.
   *
   * @param key at least one byte
   * @throws IOException if that fails
   */
  void delete(byte[] key) throws IOException;

  /**
   * Commits the changes since the last commit: all of them or none take effect, and they are
   * durable when this returns.
   *
   * @throws IOException if the commit may not be durable
   */
  void commit() throws IOException;

  /**
   * Commits without waiting for the disk. A power loss may undo this commit, but only together with
   * all later ones. By default this is {@link #commit}.
   *
   * @throws IOException if that fails
   */
  default void commitUnsynced() throws IOException {
    commit();
  }

  /**
   * Returns all committed keys with their values.
   *
   * @return the entries in ascending order of the keys, compared as unsigned bytes
   * @throws IOException if that fails
   */
  List<Map.Entry<byte[], byte[]>> scan() throws IOException;

  /**
   * Closes the files.
   *
   * @throws IOException if that fails
   */
  @Override
  void close() throws IOException;
}
