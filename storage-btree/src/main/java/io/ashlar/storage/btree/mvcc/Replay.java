package io.ashlar.storage.btree.mvcc;

import java.util.function.ObjLongConsumer;

/**
 * Merges the commits that a recovery reads into batches. No reader sees the versions in between, so
 * a page is copied once for many commits. Not thread-safe.
 */
final class Replay {
  private final long maxBytes;
  private final ObjLongConsumer<WriteSet> target;
  private WriteSet batch = new WriteSet();
  private long commits;

  /**
   * Creates an empty batch.
   *
   * @param maxBytes the size on the heap above which a batch is passed on
   * @param target receives each batch, and the number of its commits
   */
  Replay(long maxBytes, ObjLongConsumer<WriteSet> target) {
    this.maxBytes = maxBytes;
    this.target = target;
  }

  void add(WriteSet commit) {
    if (commits == 0) {
      batch = commit; // A large commit is not copied.
    } else {
      commit.deleted.ranges().forEach(batch::delete);
      commit.inOrder().forEach(batch::put);
    }
    commits++;
    if (batch.bytes() > maxBytes) {
      flush();
    }
  }

  /** Passes on the commits that have been added since the last batch. */
  void flush() {
    if (commits > 0) {
      target.accept(batch, commits);
      batch = new WriteSet();
      commits = 0;
    }
  }
}
