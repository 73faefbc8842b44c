package io.ashlar.storage.log;

/** Receives the records that a recovery finds, in order, each with its position. */
@FunctionalInterface
public interface PositionedRecordConsumer {
  /**
   * Accepts a record.
   *
   * @param position the position after the record, as {@link WriteAheadLog#append} returned it
   * @param bytes the array that contains the record. It may be read until this method returns, and
   *     must not be modified
   * @param offset the index of the record's first byte
   * @param length the record's length in bytes
   */
  void accept(long position, byte[] bytes, int offset, int length);
}
