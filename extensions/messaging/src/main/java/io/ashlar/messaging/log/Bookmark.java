package io.ashlar.messaging.log;

/**
 * A place in a partition.
 *
 * @param offset the offset of the next message
 * @param position the position in the log after the previous message; 0 for the start of the log
 */
record Bookmark(long offset, long position) {
  static final Bookmark START = new Bookmark(0, 0);
}
