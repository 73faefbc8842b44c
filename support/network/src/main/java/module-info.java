/**
 * Ordered connections between processes.
 *
 * <p>Begin with {@link io.ashlar.network.Transport}, or with {@link io.ashlar.network.peer.Peers}
 * for the nodes of a cluster. Runs on Netty 4.1 and 4.2.
 */
module io.ashlar.network {
  requires transitive io.ashlar.network.codec;
  requires io.netty.buffer;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires java.naming;
  requires org.slf4j;
  requires static org.jspecify;
  requires static com.google.errorprone.annotations;

  exports io.ashlar.network;
  exports io.ashlar.network.peer;
  exports io.ashlar.network.name to
      io.ashlar.kv,
      io.ashlar.raft;
}
