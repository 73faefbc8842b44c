package io.ashlar.benchmarks.suites.lsm;

/** A store that reports the costs of its tree. */
public interface MeasuredStore extends StoreSubject {

  /**
   * Returns how many bytes flushes and compactions have written to tables since the store was
   * opened.
   */
  double tableBytesWritten();

  /** Returns the size in bytes of the tables in the tree. */
  double tableBytes();

  /** Merges all tables into one sorted level, without overwritten and deleted entries. */
  void compactAll();
}
