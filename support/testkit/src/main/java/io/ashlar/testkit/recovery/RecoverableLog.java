package io.ashlar.testkit.recovery;

import java.io.IOException;
import java.util.List;

/**
 * An adapter through which {@link WriteAheadLogContract} tests your log. Only one thread uses it.
 */
public interface RecoverableLog extends AutoCloseable {
  /**
   * Returns the records that recovery found when this log was opened.
   *
   * @return the records of the current generation in the order they were appended
   */
  List<byte[]> recovered();

  /**
   * Adds a record. It may stay in memory until {@link #sync()}.
   *
   * @param record at least one byte
   * @throws IOException if it cannot be written; no later record may then be acknowledged
   */
  void append(byte[] record) throws IOException;

  /**
   * Waits until all appended records are durable. They count as acknowledged when this method
   * returns.
   *
   * @throws IOException if the records may not be durable; no record may then be acknowledged any
   *     more
   */
  void sync() throws IOException;

  /**
   * Declares all records obsolete and begins a new generation, reusing an old file if the log
   * supports that. The new generation is durable when this returns.
   *
   * @throws IOException if that fails
   */
  void recycle() throws IOException;

  /**
   * Closes the files, without making anything durable.
   *
   * @throws IOException if that fails
   */
  @Override
  void close() throws IOException;
}
