/**
 * The command-line tool of the replicated map. See {@link io.ashlar.raft.tool.RaftTool}.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.raft.tool {
  requires info.picocli;
  requires io.ashlar.raft.map;
  requires jdk.httpserver;
  requires static org.jspecify;

  exports io.ashlar.raft.tool;

  opens io.ashlar.raft.tool to
      info.picocli;
}
