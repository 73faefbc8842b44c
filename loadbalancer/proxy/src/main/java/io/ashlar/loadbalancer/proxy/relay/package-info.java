/**
 * The data path: listeners, HTTP/1.1 and HTTP/2 connections in both directions, and the {@code
 * Exchange} between them. Each connection is confined to one event loop.
 */
@NullMarked
package io.ashlar.loadbalancer.proxy.relay;

import org.jspecify.annotations.NullMarked;
