package io.ashlar.storage.btree.blink;

import io.ashlar.storage.btree.blink.BLinkNode.Branch;
import io.ashlar.storage.btree.blink.BLinkNode.Contents;
import io.ashlar.storage.btree.blink.BLinkNode.Leaf;
import io.ashlar.storage.btree.counted.KeyOrder;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * A B+tree that supports concurrent readers and writers. Readers never block.
 *
 * <h2>Nodes are permanent, their contents immutable</h2>
 *
 * A {@link BLinkNode} is a permanent object. Its contents are an immutable object, which a writer
 * replaces as a whole by one volatile write. This is <em>optimistic lock coupling</em> (Leis et al.
 * 2016), with the contents serving as their own version. In C++ a reader copies words out of a node
 * that may be changing. To find out whether the copy is valid, it reads a version counter before
 * and after, with a fence in between. Here a reader reads one reference. It never sees a length
 * that belongs to other keys or a half-written node, and the comparator is never called with
 * invalid data. Therefore nothing has to be validated and no read has to be restarted. The cost is
 * a copy of one node, about 500 contiguous bytes, for each key that is added or removed. A new
 * value for an existing key is written in place. Compared with the descent to the leaf, which waits
 * for memory several times, the copy is cheap.
 *
 * <h2>Right links: splits and merges before the parent is updated</h2>
 *
 * Every node except the last of its level stores the bound at which its right neighbour begins, and
 * a link to that neighbour (Lehman and Yao 1981, "high key"). A split first creates the new right
 * node. It then replaces the old contents, by one write, with their lower half and the link. A
 * search that arrives before the parent has been updated finds the key one step to the right. A
 * merge moves the contents of the right node to the left one, and leaves a link to the left node
 * behind (Lanin and Shasha 1986), which redirects searches on their way to the right node.
 * Borrowing is a merge followed by a split. The lower bound of a node therefore never changes, and
 * a key that belongs to a node is always found there or by following links from there. A {@link
 * BLinkNode.Branch} stores the right link like an additional child, and a merged node is a branch
 * with only that link, so readers need no special case for either.
 *
 * <h2>Writers</h2>
 *
 * A thread must hold the monitor of a node to replace its contents or a value. A split holds the
 * monitors of the node and of the new node until the parent contains the new node. Between nodes
 * whose monitors are free, every right link is therefore consistent with the level above. All
 * threads acquire monitors from the leaves upwards, and from left to right within a level, so no
 * deadlock can occur. No thread performs blocking operations while it holds a monitor. The only
 * foreign code called in that time is the comparator.
 *
 * <h2>Consistency</h2>
 *
 * <em>Single keys.</em> A get takes effect when it reads the contents of the leaf, or when it reads
 * the value if those contents are still current by then. A value read from contents that have been
 * replaced is the last one they had, so it was correct at the moment of the replacement. Reads and
 * writes are volatile, so all threads agree on their order. <em>Neighbours.</em> The result of
 * {@code higher} or {@code last} may be in another leaf than the one where the search began. Two
 * leaves must then have been current at the same moment. To check this, the first leaf is looked up
 * again, and if its contents are not the same object, the search is repeated. This happens only if
 * a writer has changed that very leaf within these nanoseconds, so some thread has made progress
 * each time. <em>Iteration.</em> An iteration over many leaves sees each as it was when the
 * iteration reached it. Every key that is present throughout is returned exactly once.
 *
 * <h2>Sources</h2>
 *
 * <ul>
 *   <li>P. Lehman, S. B. Yao, <i>Efficient locking for concurrent operations on B-trees</i>, TODS
 *       1981
 *   <li>V. Lanin, D. Shasha, <i>A symmetric concurrent B-tree algorithm</i>, FJCC 1986: merges
 *   <li>V. Leis, F. Scheibner, A. Kemper, T. Neumann, <i>The ART of practical synchronization</i>,
 *       DaMoN 2016
 *   <li>G. Graefe, <i>Modern B-tree techniques</i>, 2011, section 4
 * </ul>
 */
public final class BLinkTree<K, V> {

  /** The condition for changing an entry. */
  public enum Condition {
    ALWAYS,
    IF_ABSENT,
    IF_PRESENT,
    /** If the current value is the same object as the expected one. */
    IF_SAME;

    boolean holds(@Nullable Object current, @Nullable Object expected) {
      return switch (this) {
        case ALWAYS -> true;
        case IF_ABSENT -> current == null;
        case IF_PRESENT -> current != null;
        case IF_SAME -> isSame(current, expected);
      };
    }
  }

  /** The leaves in which a search has found nothing, as a linked list. */
  private record Passed<K, V>(Leaf<K, V> leaf, @Nullable Passed<K, V> earlier) {}

  /**
   * More repetitions of a search than other threads can cause. Then the comparator contradicts
   * itself, as {@code (a, b) -> a - b} does when it overflows.
   */
  private static final int MAX_REPETITIONS = 1_000;

  public final @Nullable Comparator<? super K> comparator;
  private final int order;
  private final int leafCapacity;
  private final LongAdder size = new LongAdder();

  /**
   * Whether the comparator is known to contradict itself. Searches may miss keys then, so nothing
   * is repeated until a search agrees with an earlier one. Only set, by any thread.
   */
  private volatile boolean isContradictory;

  /** Replaced only while holding the monitors of the old and the new root. */
  private volatile BLinkNode<K, V> root;

  public BLinkTree(@Nullable Comparator<? super K> comparator, int order, int leafCapacity) {
    this.comparator = comparator;
    this.order = order;
    this.leafCapacity = leafCapacity;
    KeyOrder keyOrder = comparator == null ? KeyOrder.NATURAL : KeyOrder.of(comparator);
    root = new BLinkNode<>(0, Leaf.empty(keyOrder));
  }

  /**
   * Returns the number of entries. Exact if there are no concurrent writes. The sum may include a
   * removal but not the preceding insertion, so negative results are corrected to 0.
   */
  public long size() {
    return Math.max(0, size.sum());
  }

  public BLinkNode<K, V> root() {
    return root;
  }

  // Reading: no monitors, no writes.

  public @Nullable V get(K key) {
    Contents<K, V> contents = root.contents;
    while (true) {
      if (contents instanceof Branch<K, V> branch) {
        contents = branch.links[branch.countUpTo(key)].contents;
        continue;
      }
      Leaf<K, V> leaf = (Leaf<K, V>) contents;
      int index = leaf.find(key);
      if (index >= 0) {
        return leaf.value(index);
      }
      if (~index < leaf.size() || !endsBefore(leaf, key)) {
        return null;
      }
      contents = leaf.next().contents;
    }
  }

  /** Returns the first entry after {@code cut}, or the first of all if it is null. */
  public Map.@Nullable Entry<K, V> firstAfter(@Nullable Cut<K> cut) {
    for (int repetitions = 0; ; repetitions++) {
      Leaf<K, V> leaf = leafAfter(cut);
      int index = cut == null ? 0 : leaf.countBefore(cut);
      Passed<K, V> passed = null;
      while (index == leaf.size() && leaf.high != null) {
        passed = new Passed<>(leaf, passed);
        Cut<K> bound = Cut.before(leaf.high);
        leaf = leafAfter(leaf);
        index = leaf.countBefore(bound);
      }
      Map.Entry<K, V> found = index == leaf.size() ? null : leaf.entry(index);
      if (isContradiction(repetitions) || areCurrent(passed)) {
        return found;
      }
    }
  }

  /** Returns the last entry before {@code cut}, or the last of all if it is null. */
  public Map.@Nullable Entry<K, V> lastBefore(@Nullable Cut<K> cut) {
    for (int repetitions = 0; ; repetitions++) {
      Leaf<K, V> leaf = leafBefore(cut);
      int end = cut == null ? leaf.size() : leaf.countBefore(cut);
      Passed<K, V> passed = null;
      for (int steps = 0; end == 0 && leaf.low != null && !isContradiction(steps); steps++) {
        passed = new Passed<>(leaf, passed);
        Cut<K> bound = Cut.before(leaf.low);
        leaf = leafBefore(bound);
        end = leaf.countBefore(bound);
      }
      Map.Entry<K, V> found = end == 0 ? null : leaf.entry(end - 1);
      if (isContradiction(repetitions) || areCurrent(passed)) {
        return found;
      }
    }
  }

  /** Returns whether a search is repeated because the comparator contradicts itself. */
  public boolean isContradiction(int repetitions) {
    if (repetitions < MAX_REPETITIONS) {
      return repetitions > 0 && isContradictory;
    }
    isContradictory = true;
    return true;
  }

  private boolean areCurrent(@Nullable Passed<K, V> last) {
    for (Passed<K, V> passed = last; passed != null; passed = passed.earlier) {
      K low = passed.leaf.low;
      if (leafAfter(low == null ? null : Cut.before(low)) != passed.leaf) {
        return false;
      }
    }
    return true;
  }

  /** Returns the current contents of the leaf to which keys directly after {@code cut} belong. */
  Leaf<K, V> leafAfter(@Nullable Cut<K> cut) {
    return leafAfter(cut, root);
  }

  /**
   * Returns the leaf after {@code leaf}, which must not be the last one. This usually takes one
   * step.
   */
  Leaf<K, V> leafAfter(Leaf<K, V> leaf) {
    return leafAfter(Cut.before(Objects.requireNonNull(leaf.high)), leaf.next());
  }

  private Leaf<K, V> leafAfter(@Nullable Cut<K> cut, BLinkNode<K, V> start) {
    BLinkNode<K, V> node = start;
    while (true) {
      Contents<K, V> contents = node.contents;
      if (contents instanceof Branch<K, V> branch) {
        node = branch.links[cut == null ? 0 : branch.countUpTo(cut.key())];
      } else {
        Leaf<K, V> leaf = (Leaf<K, V>) contents;
        if (cut == null || !endsBefore(leaf, cut.key())) {
          return leaf;
        }
        node = leaf.next();
      }
    }
  }

  /** Returns the current contents of the leaf to which keys directly before {@code cut} belong. */
  Leaf<K, V> leafBefore(@Nullable Cut<K> cut) {
    if (cut != null && cut.isAfter()) {
      return leafAfter(cut);
    }
    BLinkNode<K, V> node = root;
    while (true) {
      Contents<K, V> contents = node.contents;
      if (contents instanceof Branch<K, V> branch) {
        int bounds = branch.keys.length;
        node = branch.links[cut == null ? bounds : branch.countBefore(cut)];
      } else {
        Leaf<K, V> leaf = (Leaf<K, V>) contents;
        if (leaf.high == null || (cut != null && compare(cut.key(), leaf.high) <= 0)) {
          return leaf;
        }
        node = leaf.next();
      }
    }
  }

  private boolean endsBefore(Leaf<K, V> leaf, K key) {
    return leaf.high != null && compare(key, leaf.high) >= 0;
  }

  // Writing: while holding the monitor of the changed node.

  /**
   * Sets the value of {@code key} if its current value, or null if there is none, fulfils the
   * condition. Returns the previous value.
   */
  public @Nullable V set(K key, V value, Condition condition, @Nullable V expected) {
    BLinkNode<K, V> node = nodeFor(key, 0);
    while (true) {
      synchronized (node) {
        int index = node.contents.find(key);
        BLinkNode<K, V> next = onward(node, key, index);
        if (next == null) {
          Leaf<K, V> leaf = (Leaf<K, V>) node.contents;
          V current = index < 0 ? null : leaf.value(index);
          if (condition.holds(current, expected)) {
            if (current == null) {
              grow(node, with(leaf, ~index, key, value), ~index);
              size.increment();
            } else {
              leaf.setValue(index, value);
            }
          }
          return current;
        }
        node = next;
      }
    }
  }

  /**
   * Returns a copy with one more entry. In an empty leaf, the class of the first key determines
   * whether a natural order has prefixes.
   */
  private Leaf<K, V> with(Leaf<K, V> leaf, int index, K key, V value) {
    if (leaf.size() > 0) {
      return leaf.with(index, key, value);
    }
    leaf.order.compare(key, key);
    return leaf.withFirst(comparator == null ? KeyOrder.naturalOf(key) : leaf.order, key, value);
  }

  /** Removes the entry of {@code key} if the condition is fulfilled. Returns the previous value. */
  public @Nullable V remove(K key, Condition condition, @Nullable V expected) {
    BLinkNode<K, V> node = nodeFor(key, 0);
    while (true) {
      V current;
      synchronized (node) {
        int index = node.contents.find(key);
        BLinkNode<K, V> next = onward(node, key, index);
        if (next != null) {
          node = next;
          continue;
        }
        Leaf<K, V> leaf = (Leaf<K, V>) node.contents;
        current = index < 0 ? null : leaf.value(index);
        if (current == null || !condition.holds(current, expected)) {
          return current;
        }
        node.contents = leaf.without(index, index + 1);
      }
      size.decrement();
      if (isThin(node)) {
        mend(key, 0);
      }
      return current;
    }
  }

  /**
   * Removes an entry that was found but cannot be found by its key, because the comparator
   * contradicts itself. Takes O(n) time. Returns false if the entry is gone.
   */
  public boolean removeSame(K key, V value) {
    BLinkNode<K, V> node = nodeFor(null, 0);
    while (node != null) {
      synchronized (node) {
        if (node.contents instanceof Leaf<K, V> leaf) {
          int index = leaf.indexOfSame(key, value);
          if (index >= 0) {
            node.contents = leaf.without(index, index + 1);
            size.decrement();
            return true;
          }
          node = leaf.right();
        } else {
          node = ((Branch<K, V>) node.contents).links[0];
        }
      }
    }
    return false;
  }

  /**
   * Removes the entries between the cuts, one leaf at a time. From leaf to leaf it follows the
   * links, and so it ends whatever the comparator returns.
   */
  void removeBetween(@Nullable Cut<K> from, @Nullable Cut<K> to) {
    BLinkNode<K, V> node = nodeFor(from == null ? null : from.key(), 0);
    Cut<K> begin = from;
    while (node != null) {
      Leaf<K, V> before = takeBetween(node, begin, to);
      int first = begin == null ? 0 : before.countBefore(begin);
      if (first < before.size()) {
        mend(before.key(first), 0);
      }
      K high = before.high;
      boolean more = high != null && (to == null || compare(high, to.key()) <= 0);
      node = more ? before.next() : null;
      begin = from == null || high == null ? null : Cut.before(high);
    }
  }

  /**
   * Removes the entries between the cuts from the first leaf after {@code from}, beginning the
   * search at {@code start}. Returns the old contents.
   */
  private Leaf<K, V> takeBetween(
      BLinkNode<K, V> start, @Nullable Cut<K> from, @Nullable Cut<K> to) {
    K key = from == null ? null : from.key();
    BLinkNode<K, V> node = start;
    while (true) {
      synchronized (node) {
        BLinkNode<K, V> next = onward(node, key, key == null ? 0 : node.contents.find(key));
        if (next == null) {
          Leaf<K, V> leaf = (Leaf<K, V>) node.contents;
          int begin = from == null ? 0 : leaf.countBefore(from);
          int end = to == null ? leaf.size() : leaf.countBefore(to);
          if (begin < end) {
            node.contents = leaf.without(begin, end);
            size.add(begin - end);
          }
          return leaf;
        }
        node = next;
      }
    }
  }

  /**
   * Returns the next node on the way to the leaf of {@code key}, or null if {@code node} is that
   * leaf. {@code index} is the result of searching the node for the key.
   */
  private @Nullable BLinkNode<K, V> onward(BLinkNode<K, V> node, @Nullable K key, int index) {
    if (node.contents instanceof Leaf<K, V> leaf) {
      return key != null && ~index == leaf.size() && endsBefore(leaf, key) ? leaf.next() : null;
    }
    return ((Branch<K, V>) node.contents).links[0];
  }

  /** Returns the node on {@code level} to which {@code key} belongs, or one to its left. */
  private BLinkNode<K, V> nodeFor(@Nullable K key, int level) {
    BLinkNode<K, V> node = root;
    while (node.level > level) {
      Branch<K, V> branch = (Branch<K, V>) node.contents;
      node = branch.links[key == null ? 0 : branch.countUpTo(key)];
    }
    return node;
  }

  /**
   * Replaces the contents of {@code node} after an item was added at {@code index}. If the new
   * contents are too large, moves half of them to a new node on the right.
   *
   * <p>No other thread can change either half before the level above contains both. If updating
   * that level fails, because the comparator throws an exception or memory is exhausted, the
   * previous state is restored.
   */
  private void grow(BLinkNode<K, V> node, Contents<K, V> contents, int index) {
    int size = contents.size();
    if (size <= capacityAt(node.level)) {
      node.contents = contents;
      return;
    }
    boolean ascending = contents.right() == null && index == size - 1;
    int cut = ascending ? size - fewestAt(node.level) : size / 2;
    K bound = contents.boundAt(cut);
    BLinkNode<K, V> right = new BLinkNode<>(node.level, contents.from(cut));
    Contents<K, V> before = node.contents;
    Contents<K, V> gone = Branch.moved(right.contents, node);
    synchronized (right) {
      node.contents = contents.upTo(cut, right);
      try {
        if (node == root) {
          root = new BLinkNode<>(node.level + 1, Branch.above(node, bound, right));
        } else {
          link(bound, right);
        }
      } catch (RuntimeException | Error e) {
        node.contents = before;
        right.contents = gone;
        throw e;
      }
    }
  }

  /** Adds a new node to the level above. Until then the node can be found by right links. */
  private void link(K bound, BLinkNode<K, V> child) {
    BLinkNode<K, V> parent = nodeFor(bound, child.level + 1);
    while (true) {
      synchronized (parent) {
        Branch<K, V> branch = (Branch<K, V>) parent.contents;
        int index = branch.countUpTo(bound);
        if (index < branch.children) {
          grow(parent, branch.with(index, bound, child), index + 1);
          return;
        }
        parent = branch.links[index];
      }
    }
  }

  /**
   * Merges the node of {@code key} with a neighbour if it is underfull, and does the same for the
   * levels above.
   */
  private void mend(K key, int lowest) {
    int level = lowest;
    while (!isContradictory && join(key, level)) {
      level++;
    }
    lowerRoot();
  }

  /**
   * Merges an underfull node with a neighbour under the same parent. Returns true if the parent may
   * be underfull as a result.
   *
   * <p>An only child has no such neighbour until its parent has been merged. This gives the parent
   * more children, or removes it if it is the root. The parent is then looked up again, because a
   * removed root permanently keeps its only child. All other repetitions of the loop are caused by
   * changes from other threads.
   */
  private boolean join(K key, int level) {
    BLinkNode<K, V> parent = nodeFor(key, level + 1);
    for (int steps = 0; parent.level > level && !isContradiction(steps); steps++) {
      Branch<K, V> branch = (Branch<K, V>) parent.contents;
      int index = branch.countUpTo(key);
      if (index >= branch.children) {
        parent = branch.links[index];
      } else if (branch.children == 1) {
        mend(key, level + 1);
        parent = nodeFor(key, level + 1);
      } else {
        int first = Math.min(index, branch.children - 2);
        BLinkNode<K, V> left = branch.links[first];
        BLinkNode<K, V> right = branch.links[first + 1];
        synchronized (left) {
          synchronized (right) {
            synchronized (parent) {
              if (parent.contents == branch) {
                return (isThin(left) || isThin(right))
                    && left.contents.right() == right
                    && unite(left, right, parent, first);
              }
            }
          }
        }
      }
    }
    return false;
  }

  /**
   * Moves the contents of two neighbours to the left one, or, if they are too large, half of them
   * to a new node. Every operation that can fail precedes the first write.
   */
  private boolean unite(
      BLinkNode<K, V> left, BLinkNode<K, V> right, BLinkNode<K, V> parent, int index) {
    Contents<K, V> all = left.contents.plus(right.contents);
    Contents<K, V> moved = Branch.moved(right.contents, left);
    Branch<K, V> fewer = ((Branch<K, V>) parent.contents).withoutNext(index);
    if (all.size() <= capacityAt(left.level)) {
      left.contents = all;
      right.contents = moved;
      parent.contents = fewer;
      return isThin(parent);
    }
    int cut = all.size() / 2;
    BLinkNode<K, V> fresh = new BLinkNode<>(left.level, all.from(cut));
    Contents<K, V> half = all.upTo(cut, fresh);
    Branch<K, V> asMany = fewer.with(index, all.boundAt(cut), fresh);
    synchronized (fresh) {
      left.contents = half;
      right.contents = moved;
      parent.contents = asMany;
    }
    return false;
  }

  /** Removes a root that has only one child. */
  private void lowerRoot() {
    BLinkNode<K, V> top = root;
    if (top.contents instanceof Branch<K, V> branch && branch.children == 1) {
      BLinkNode<K, V> child = branch.links[0];
      synchronized (child) {
        synchronized (top) {
          if (top == root && top.contents == branch) {
            root = child;
          }
        }
      }
    }
  }

  public int capacityAt(int level) {
    return level == 0 ? leafCapacity : order;
  }

  /** Returns the minimum size of a node other than the root. */
  public int fewestAt(int level) {
    return level == 0 ? Math.max(1, leafCapacity / 4) : Math.max(2, order / 4);
  }

  private boolean isThin(BLinkNode<K, V> node) {
    return node.contents.size() < fewestAt(node.level);
  }

  /** Returns whether both references are identical, regardless of {@code equals}. */
  @SuppressWarnings("ReferenceEquality")
  public static boolean isSame(@Nullable Object one, @Nullable Object other) {
    return one == other;
  }

  // Searching

  @SuppressWarnings("unchecked")
  public int compare(Object one, Object other) {
    return comparator == null
        ? ((Comparable<Object>) one).compareTo(other)
        : comparator.compare((K) one, (K) other);
  }

  /**
   * Returns a key that splits the range between two cuts into parts of similar size, or null if the
   * range is small.
   */
  public @Nullable K middle(@Nullable Cut<K> from, @Nullable Cut<K> to) {
    BLinkNode<K, V> node = root;
    while (node.contents instanceof Branch<K, V> branch) {
      int first = from == null ? 0 : branch.countUpTo(from.key());
      int last = to == null ? branch.children - 1 : branch.countBefore(to);
      if (first < last) {
        return branch.boundAt((first + last + 1) / 2);
      }
      node = branch.links[first];
    }
    return null;
  }
}
