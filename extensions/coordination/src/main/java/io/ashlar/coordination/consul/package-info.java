/** Coordination on Consul 1.7 or newer, through its HTTP API. */
@NullMarked
package io.ashlar.coordination.consul;

import org.jspecify.annotations.NullMarked;
