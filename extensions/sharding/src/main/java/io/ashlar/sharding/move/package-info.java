/** Moves of buckets between shards. Internal. */
@NullMarked
package io.ashlar.sharding.move;

import org.jspecify.annotations.NullMarked;
