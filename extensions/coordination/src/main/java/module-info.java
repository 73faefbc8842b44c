/**
 * A service registry, configuration, locks and ids.
 *
 * <p>Begin with {@link io.ashlar.coordination.Coordinator}. The client of each backend is optional,
 * and so is Micrometer.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.coordination {
  requires transitive io.ashlar.loadbalancer;
  requires transitive java.net.http;
  requires io.ashlar.network.codec;
  requires org.slf4j;
  requires static io.ashlar.raft.map;
  requires static micrometer.core;
  requires static org.jspecify;

  exports io.ashlar.coordination;
  exports io.ashlar.coordination.consul;
  exports io.ashlar.coordination.raft;
}
