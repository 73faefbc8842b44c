package io.ashlar.cache.tinylfu;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A first-in-first-out queue that is linked through its nodes. It needs no memory of its own, and
 * every operation except {@link #clean} and {@link #forEach} is O(1). The list is singly linked, so
 * an entry cannot be unlinked immediately when its owner removes it. It stays in the queue, marked
 * as gone, until the hand or {@link #clean} reaches it.
 *
 * <p>So {@link #count} and {@link #weight} include removed entries. Used by {@link TinyLfuClocks}
 * only.
 *
 * @param <N> the type of entry
 */
final class ClockQueue<N extends ClockNode<N>> {
  private @Nullable N oldest;
  private @Nullable N newest;
  private long count;
  private long weight;

  /** The last node that {@link #clean} has visited, or null if it starts at the oldest. */
  private @Nullable N cleanCursor;

  /** Returns the node at the hand, or null if the queue is empty. */
  @Nullable N oldest() {
    return oldest;
  }

  /** Adds a node as the newest. */
  void add(N node) {
    node.link = null;
    if (newest == null) {
      oldest = node;
    } else {
      newest.link = node;
    }
    newest = node;
    count++;
    weight += node.weight();
  }

  /** Removes the given node, which must be the oldest. */
  @SuppressWarnings("ReferenceEquality") // the node itself
  void removeOldest(N node) {
    if (cleanCursor == node) {
      cleanCursor = null;
    }
    oldest = node.link;
    if (oldest == null) {
      newest = null;
    }
    // A removed node must not keep younger ones reachable.
    node.link = null;
    count--;
    weight -= node.weight();
  }

  /** Moves the oldest node to the newest end. */
  void recycle(N node) {
    removeOldest(node);
    add(node);
  }

  /** Returns the number of nodes, including removed entries. */
  long count() {
    return count;
  }

  /** Returns the total weight of the nodes, including removed entries. */
  long weight() {
    return weight;
  }

  /** Visits the nodes from the oldest to the newest, including removed entries. */
  void forEach(Consumer<N> visitor) {
    for (N node = oldest; node != null; node = node.link) {
      visitor.accept(node);
    }
  }

  /**
   * Visits the next nodes, continuing where the last call ended, and unlinks those that are gone.
   *
   * @return the number of nodes unlinked
   */
  int clean(int maxNodes) {
    int unlinked = 0;
    N before = cleanCursor;
    for (int i = 0; i < maxNodes; i++) {
      N node = before == null ? oldest : before.link;
      if (node == null) {
        cleanCursor = null;
        return unlinked;
      }
      if (node.isGone()) {
        unlink(node, before);
        unlinked++;
      } else {
        before = node;
      }
    }
    cleanCursor = before;
    return unlinked;
  }

  /** Returns whether the next call of {@link #clean} starts at the oldest node. */
  boolean isCleanCursorAtStart() {
    return cleanCursor == null;
  }

  @SuppressWarnings("ReferenceEquality") // the node itself
  private void unlink(N node, @Nullable N before) {
    if (before == null) {
      removeOldest(node);
      return;
    }
    before.link = node.link;
    if (newest == node) {
      newest = before;
    }
    node.link = null;
    count--;
    weight -= node.weight();
  }

  void clear() {
    cleanCursor = null;
    oldest = null;
    newest = null;
    count = 0;
    weight = 0;
  }
}
