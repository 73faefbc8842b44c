package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.cow.EntryCursor;
import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.LeafCursor;
import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.log.codec.CodecUse;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One retained version. Thread-safe. */
public final class SnapshotState implements ReadState {
  private final Engine engine;
  private final Version version;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Retains the visible version. */
  public SnapshotState(Engine engine) {
    this.engine = engine;
    version = engine.openReader();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return committed().get(key);
  }

  @Override
  public boolean contains(byte[] key) {
    return committed().contains(key);
  }

  @Override
  public long count(KeyRange range) {
    return committed().count(range);
  }

  @Override
  public EntryCursor cursor(KeyRange range) {
    return new LeafCursor(committed(), range);
  }

  @Override
  public PageTree committed() {
    requireOpen();
    return version.tree;
  }

  @Override
  public long version() {
    return version.number;
  }

  @Override
  public void requireReadable(CodecUse codecs) {
    if (!engine.notes.isKnownReadable(codecs, version.number)) {
      engine.notes.requireReadable(
          codecs, version.number, new NotedTree(committed(), new WriteSet()));
    }
  }

  @Override
  public void requireOpen() {
    if (closed.get()) {
      throw new IllegalStateException(
          "the snapshot is closed; the result of at(snapshot) and its cursors cannot be used outside of it");
    }
    engine.requireOpen();
  }

  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      engine.closeReader(version);
    }
  }
}
