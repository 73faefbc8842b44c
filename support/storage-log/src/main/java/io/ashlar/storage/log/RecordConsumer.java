package io.ashlar.storage.log;

/** Receives the records that a recovery finds, in the order in which they were appended. */
@FunctionalInterface
public interface RecordConsumer {
  /**
   * Accepts a record.
   *
   * @param bytes the array that contains the record. It may be read until this method returns, and
   *     must not be modified
   * @param offset the index of the record's first byte
   * @param length the record's length in bytes
   */
  void accept(byte[] bytes, int offset, int length);
}
