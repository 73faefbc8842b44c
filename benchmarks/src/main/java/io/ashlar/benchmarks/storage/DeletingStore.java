package io.ashlar.benchmarks.storage;

/** An LSM store, with the operations that leave dead data behind. */
interface DeletingStore extends YcsbStore {
  void delete(byte[] key) throws Exception;

  /** Deletes the keys from one, inclusive, to another, exclusive. */
  void deleteRange(byte[] from, byte[] to) throws Exception;
}
