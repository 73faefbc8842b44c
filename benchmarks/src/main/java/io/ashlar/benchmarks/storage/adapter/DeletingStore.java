package io.ashlar.benchmarks.storage.adapter;

/** An LSM store, with the operations that leave dead data behind. */
public interface DeletingStore extends YcsbStore {
  void delete(byte[] key) throws Exception;

  /** Deletes the keys from one, inclusive, to another, exclusive. */
  void deleteRange(byte[] from, byte[] to) throws Exception;
}
