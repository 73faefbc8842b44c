package io.ashlar.storage.btree;

/**
 * The isolation level of a transaction, which determines the concurrency anomalies that it is
 * protected from. The levels have PostgreSQL's meanings. No level reads uncommitted data, and at
 * every level a commit is atomic.
 *
 * <p>A transaction always reads one snapshot. There is no {@code READ_COMMITTED}, because it would
 * not reduce blocking in a store without row locks.
 */
public enum Isolation {

  /**
   * Snapshot isolation: all reads see one snapshot, and if two concurrent transactions change the
   * same key, the first to commit wins. Write skew is possible. Writing back an unchanged value is
   * not a change.
   */
  REPEATABLE_READ,

  /**
   * The result is the same as if the transactions had run one after another, in commit order. Every
   * read is validated, including missing keys, scanned ranges and counts. The default.
   */
  SERIALIZABLE
}
