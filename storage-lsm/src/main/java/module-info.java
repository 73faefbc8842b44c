/**
 * An embedded, ordered key-value store, built as a log-structured merge-tree.
 *
 * <p>The public API is {@link io.ashlar.storage.lsm}. {@link io.ashlar.storage.lsm.spi} contains
 * the extension points. The file formats are exported to the command-line tool alone. There are two
 * optional dependencies: Micrometer, used only by {@link io.ashlar.storage.lsm.LsmMetrics}, and
 * zstd-jni, for {@link io.ashlar.storage.lsm.Compression#zstd}.
 */
module io.ashlar.storage.lsm {
  requires org.slf4j;
  requires transitive io.ashlar.storage.log;
  requires static com.google.errorprone.annotations;
  requires static com.github.luben.zstd_jni;
  requires static micrometer.core;
  requires static org.jspecify;

  exports io.ashlar.storage.lsm;
  exports io.ashlar.storage.lsm.spi;
  exports io.ashlar.storage.lsm.entry to
      io.ashlar.storage.lsm.tool;
  exports io.ashlar.storage.lsm.table to
      io.ashlar.storage.lsm.tool;
  exports io.ashlar.storage.lsm.version to
      io.ashlar.storage.lsm.tool;
}
