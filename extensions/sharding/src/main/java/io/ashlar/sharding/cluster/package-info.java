/** The shard map, and the fence with which each shard enforces it. Internal. */
@NullMarked
package io.ashlar.sharding.cluster;

import org.jspecify.annotations.NullMarked;
