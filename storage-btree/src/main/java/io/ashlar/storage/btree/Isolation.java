package io.ashlar.storage.btree;

/**
 * The anomalies from which a transaction is protected. The levels have PostgreSQL's meanings. No
 * level reads uncommitted data, and at every level a commit is atomic.
 */
public enum Isolation {
  /**
   * Each {@code get}, count and cursor sees the commits before it. Only reads "for update" are
   * validated, so updates can be lost.
   */
  READ_COMMITTED,

  /**
   * Snapshot isolation: all reads see one snapshot, and of two transactions that change the same
   * key, the first to commit wins. Write skew is possible. Writing back an unchanged value is not a
   * change.
   */
  REPEATABLE_READ,

  /**
   * The result is that of running the transactions one after another, in commit order. Every read
   * is validated, including missing keys, scanned ranges and counts. The default.
   */
  SERIALIZABLE
}
