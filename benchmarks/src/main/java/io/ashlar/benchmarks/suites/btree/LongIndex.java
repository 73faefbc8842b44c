package io.ashlar.benchmarks.suites.btree;

import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.storage.btree.LongLongBPlusTree;
import it.unimi.dsi.fastutil.longs.Long2LongAVLTreeMap;

/** A sorted map from primitive numbers to primitive numbers. 0 means no value. */
public interface LongIndex {

  /** Sets the value of the key. */
  void put(long key, long value);

  /** Returns the value of the key, or 0. */
  long get(long key);

  /** Returns the index itself, whose object graph is measured. */
  Object index();

  /** Returns a new, empty adapter of the given class. */
  static LongIndex named(String adapter) {
    return Adapters.create(adapter, LongIndex.class);
  }

  /** Our map. */
  final class Ashlar implements LongIndex {
    private final LongLongBPlusTree tree = new LongLongBPlusTree();

    @Override
    public void put(long key, long value) {
      tree.put(key, value);
    }

    @Override
    public long get(long key) {
      return tree.getOrDefault(key, 0);
    }

    @Override
    public Object index() {
      return tree;
    }
  }

  /** Fastutil's balanced tree. */
  final class Avl implements LongIndex {
    private final Long2LongAVLTreeMap tree = new Long2LongAVLTreeMap();

    @Override
    public void put(long key, long value) {
      tree.put(key, value);
    }

    @Override
    public long get(long key) {
      return tree.get(key);
    }

    @Override
    public Object index() {
      return tree;
    }
  }
}
