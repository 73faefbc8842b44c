/**
 * The command-line tool of the key-value store. See {@link io.ashlar.kv.tool.KvTool}.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.kv.tool {
  requires info.picocli;
  requires io.ashlar.kv;
  requires jdk.httpserver;
  requires micrometer.core;
  requires micrometer.registry.prometheus;
  requires static org.jspecify;

  exports io.ashlar.kv.tool;

  opens io.ashlar.kv.tool to
      info.picocli;
}
