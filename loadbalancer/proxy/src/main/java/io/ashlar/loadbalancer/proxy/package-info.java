/**
 * An HTTP reverse proxy that distributes requests with a {@link
 * io.ashlar.loadbalancer.LoadBalancer} for each cluster of servers.
 *
 * <p>{@link io.ashlar.loadbalancer.proxy.ReverseProxy} starts it in any process, and {@link
 * io.ashlar.loadbalancer.proxy.ProxyApp} from the command line.
 */
@NullMarked
package io.ashlar.loadbalancer.proxy;

import org.jspecify.annotations.NullMarked;
