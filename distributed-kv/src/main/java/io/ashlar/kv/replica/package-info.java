/**
 * A node as the holder of data: it responds to coordinators, repairs its shards from other
 * replicas, and frees the space of tombstones.
 *
 * <p>The glossary in {@code distributed-kv/docs/design.md} defines terms such as cell, shard and
 * epoch.
 */
@NullMarked
package io.ashlar.kv.replica;

import org.jspecify.annotations.NullMarked;
