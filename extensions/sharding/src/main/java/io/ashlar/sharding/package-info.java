/** One data source over many PostgreSQL databases: {@link io.ashlar.sharding.ShardedDataSource}. */
@NullMarked
package io.ashlar.sharding;

import org.jspecify.annotations.NullMarked;
