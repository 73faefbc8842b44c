/**
 * A node as the holder of data: it answers coordinators, repairs its shards from other replicas,
 * and frees the space of tombstones.
 */
@NullMarked
package io.ashlar.kv.replica;

import org.jspecify.annotations.NullMarked;
