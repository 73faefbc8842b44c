/** The shard map, the objects that each shard stores, and their recovery. Internal. */
@NullMarked
package io.ashlar.sharding.cluster;

import org.jspecify.annotations.NullMarked;
