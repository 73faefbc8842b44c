/** Connections with and without a shard key. Internal. */
@NullMarked
package io.ashlar.sharding.routing;

import org.jspecify.annotations.NullMarked;
