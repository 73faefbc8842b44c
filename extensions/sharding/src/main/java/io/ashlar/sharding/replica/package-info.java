/** Read replicas and failover: {@link io.ashlar.sharding.replica.ReplicatedDatabase}. */
@NullMarked
package io.ashlar.sharding.replica;

import org.jspecify.annotations.NullMarked;
