/** Read-write splitting with read-your-writes consistency and failover detection. */
@NullMarked
package io.ashlar.sharding.replica;

import org.jspecify.annotations.NullMarked;
