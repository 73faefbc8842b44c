/**
 * An HTTP reverse proxy in front of the load balancer. See {@link
 * io.ashlar.loadbalancer.proxy.ReverseProxy}.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.loadbalancer.proxy {
  requires info.picocli;
  requires io.ashlar.loadbalancer;
  requires io.ashlar.network;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.haproxy;
  requires io.netty.codec.http;
  requires io.netty.codec.http2;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires io.netty.transport.classes.epoll;
  requires io.prometheus.metrics.model;
  requires io.prometheus.metrics.tracer.common;
  requires jdk.httpserver;
  requires jdk.unsupported;
  requires transitive micrometer.core;
  requires micrometer.registry.prometheus;
  requires org.jctools.core;
  requires org.slf4j;
  requires org.snakeyaml.engine;
  requires static org.jspecify;

  exports io.ashlar.loadbalancer.proxy;

  opens io.ashlar.loadbalancer.proxy to
      info.picocli;
}
