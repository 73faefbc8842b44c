/** Read-write splitting that reads its own writes and follows a failover. */
@NullMarked
package io.ashlar.sharding.replica;

import org.jspecify.annotations.NullMarked;
