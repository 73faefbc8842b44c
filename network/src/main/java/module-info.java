/**
 * Ordered connections between processes, and the encodings of their messages.
 *
 * <p>Begin with {@link io.ashlar.network.Transport}, or with {@link io.ashlar.network.peer.Peers}
 * for the nodes of a cluster. Runs on Netty 4.1 and 4.2. Jackson and {@code io.ashlar.testkit} are
 * optional: only {@link io.ashlar.network.codec.JsonCodec} and {@link io.ashlar.network.simulation}
 * need them.
 */
module io.ashlar.network {
  requires io.netty.buffer;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires java.naming;
  requires org.slf4j;
  requires static com.fasterxml.jackson.databind;
  requires static io.ashlar.testkit;
  requires static org.jspecify;
  requires static tools.jackson.databind;

  exports io.ashlar.network;
  exports io.ashlar.network.bytes;
  exports io.ashlar.network.codec;
  exports io.ashlar.network.peer;
  exports io.ashlar.network.simulation;
}
