/**
 * Clusters at run time: discovery, the choice of a server, passive health and concurrency limits.
 */
@NullMarked
package io.ashlar.loadbalancer.proxy.cluster;

import org.jspecify.annotations.NullMarked;
