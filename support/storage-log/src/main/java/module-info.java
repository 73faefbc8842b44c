/**
 * A write-ahead log: records that survive a kill of the process and a power loss.
 *
 * <p>The public API is {@link io.ashlar.storage.log}. The other packages contain code that Ashlar's
 * storage engines share, and are exported only to those engines.
 *
 * <p>The module {@code io.ashlar.network.codec} is optional, and used only by {@link
 * io.ashlar.storage.log.StorageCodec#recordValues}.
 */
module io.ashlar.storage.log {
  requires static com.google.errorprone.annotations;
  requires static io.ashlar.network.codec;
  requires static org.jspecify;

  exports io.ashlar.storage.log;
  exports io.ashlar.storage.log.codec to
      io.ashlar.storage.btree,
      io.ashlar.storage.lsm,
      io.ashlar.storage.lsm.tool;
  exports io.ashlar.storage.log.file to
      io.ashlar.kv,
      io.ashlar.raft,
      io.ashlar.storage.btree,
      io.ashlar.storage.lsm,
      io.ashlar.storage.lsm.tool;
  exports io.ashlar.storage.log.record to
      io.ashlar.storage.btree,
      io.ashlar.storage.lsm;
  exports io.ashlar.storage.log.scan to
      io.ashlar.storage.btree,
      io.ashlar.storage.lsm;
  exports io.ashlar.storage.log.segment to
      io.ashlar.storage.btree,
      io.ashlar.storage.lsm,
      io.ashlar.storage.lsm.tool;
  exports io.ashlar.storage.log.timing to
      io.ashlar.raft,
      io.ashlar.storage.btree,
      io.ashlar.storage.lsm;
}
