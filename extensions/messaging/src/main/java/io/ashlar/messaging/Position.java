package io.ashlar.messaging;

/**
 * How far a consumer has read a partition. An offset alone is ambiguous, because a log that was
 * truncated or recreated assigns the same offsets to other messages.
 *
 * @param topicId changes when the topic is deleted and created again
 * @param epoch the leader epoch of the last message that was read, or -1 if it is unknown
 * @param offset the offset after the last message that was read
 * @param scannedOffset at least {@code offset}. The offsets between the two hold only records that
 *     are not messages, such as transaction markers, so nothing is lost when retention deletes them
 */
public record Position(String topicId, int epoch, long offset, long scannedOffset) {
  /** Stands for the oldest message that the partition retains, whichever that is. */
  public static final Position OLDEST = new Position("", -1, -1, -1);
}
