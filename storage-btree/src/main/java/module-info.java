/**
 * B+trees: sorted maps in memory, and an embedded store with transactions.
 *
 * <p>Micrometer is optional, and used only by {@link io.ashlar.storage.btree.BTreeMetrics}.
 */
module io.ashlar.storage.btree {
  requires org.slf4j;
  requires transitive io.ashlar.storage.log;
  requires static com.google.errorprone.annotations;
  requires static micrometer.core;
  requires static org.jspecify;

  exports io.ashlar.storage.btree;
  exports io.ashlar.storage.btree.map;
  exports io.ashlar.storage.btree.picture;
  exports io.ashlar.storage.btree.mvcc to
      io.ashlar.storage.lsm.tool;
}
