package io.ashlar.kafka.streams;

import io.ashlar.storage.lsm.LsmIterator;

/** The direction of a scan. */
enum Direction {
  FORWARD,
  BACKWARD;

  /** Moves an iterator to its next entry, or to its first one if it has no position yet. */
  void advance(LsmIterator iterator) {
    if (this == FORWARD) {
      if (iterator.isValid()) {
        iterator.next();
      } else {
        iterator.seekToFirst();
      }
    } else if (iterator.isValid()) {
      iterator.prev();
    } else {
      iterator.seekToLast();
    }
  }
}
