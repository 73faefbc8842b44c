package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.page.MetaCopies;
import io.ashlar.storage.btree.page.MetaPage;
import io.ashlar.storage.log.segment.LogManifest;

/** The meta page in its role as the manifest of the log. */
record MetaManifest(MetaCopies copies) implements LogManifest {
  @Override
  public long start() {
    return copies.committed().logPosition();
  }

  @Override
  public long durable() {
    return copies.committed().durablePosition();
  }

  @Override
  public boolean isStandalone() {
    return copies.committed().format() == MetaPage.STANDALONE_LOG_FORMAT;
  }

  @Override
  public void raiseDurable(long position) {
    copies.raiseDurablePosition(position);
  }

  /** Commits the same pages again, which needs no disk space. */
  @Override
  public void moveStart(long start) {
    MetaPage meta = copies.committed();
    copies.commit(meta.next(meta.version(), start, meta.root(), meta.spaceMap()));
  }
}
