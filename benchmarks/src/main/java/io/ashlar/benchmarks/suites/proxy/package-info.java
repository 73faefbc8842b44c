/**
 * Measures the HTTP proxy against nginx, HAProxy and Caddy.
 *
 * <p>One child JVM holds the client and the server behind the proxy; the proxy is a process of its
 * own. So all proxies have the same client and the same server, and both are warm before a proxy
 * starts.
 */
@NullMarked
package io.ashlar.benchmarks.suites.proxy;

import org.jspecify.annotations.NullMarked;
