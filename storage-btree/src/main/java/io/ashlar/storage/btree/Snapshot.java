package io.ashlar.storage.btree;

import io.ashlar.storage.btree.mvcc.SnapshotState;

/**
 * A consistent, read-only view of all trees as of one commit, which {@link Tree#at} reads. A
 * snapshot never waits for writers, never blocks them, and never conflicts. While it is open, the
 * store keeps at most one old version of each page for it. Thread-safe, except for its cursors.
 */
public final class Snapshot extends ReadView {
  Snapshot(BTreeStore store, SnapshotState state) {
    super(store, state);
  }
}
