/** Rows that are spread over PostgreSQL databases: {@link io.ashlar.sharding.ShardedDatabase}. */
@NullMarked
package io.ashlar.sharding;

import org.jspecify.annotations.NullMarked;
