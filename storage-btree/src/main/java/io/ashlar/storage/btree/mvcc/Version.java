package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.btree.page.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The state of the store after one commit. Its pages stay readable while it is retained. */
final class Version {
  final long number;
  final PageTree tree;

  /** The log must be durable up to this position before readers may see this version. */
  final long syncPosition;

  /** The number of holders that retain this version. Once it is 0, it never rises again. */
  final AtomicInteger references = new AtomicInteger(1);

  // Guarded by the lock of Versions.

  /** The pages that are reachable from this version, but not from any newer retained version. */
  final List<Page> garbage = new ArrayList<>(0);

  @Nullable Version older;
  @Nullable Version newer;

  Version(long number, PageTree tree, long syncPosition) {
    this.number = number;
    this.tree = tree;
    this.syncPosition = syncPosition;
  }

  boolean tryRetain() {
    return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
  }
}
