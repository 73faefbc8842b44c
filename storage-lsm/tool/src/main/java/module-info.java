/**
 * The command-line tool that inspects the files of a store. See {@link
 * io.ashlar.storage.lsm.tool.LsmTool}.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.storage.lsm.tool {
  requires tools.jackson.core;
  requires info.picocli;
  requires io.ashlar.storage.btree;
  requires io.ashlar.storage.log;
  requires io.ashlar.storage.lsm;
  requires static org.jspecify;

  exports io.ashlar.storage.lsm.tool;

  opens io.ashlar.storage.lsm.tool to
      info.picocli;
}
