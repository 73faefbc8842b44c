package io.ashlar.storage.lsm.version;

import io.ashlar.storage.lsm.entry.Cursor;

/** A cursor without entries. It has no state, so any number of threads can share it. */
public final class EmptyCursor extends Cursor {
  public static final EmptyCursor INSTANCE = new EmptyCursor();

  private EmptyCursor() {}

  @Override
  public void seekToFirst() {}

  @Override
  public void seekToLast() {}

  @Override
  public void seek(byte[] key, int offset, int length, long trailer) {}

  @Override
  public void next() {
    throw new IllegalStateException("the cursor is not positioned");
  }

  @Override
  public void previous() {
    throw new IllegalStateException("the cursor is not positioned");
  }
}
