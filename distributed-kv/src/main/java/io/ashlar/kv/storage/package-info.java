/** The cells of one node, in memory or on disk, with a Merkle tree for each shard. */
@NullMarked
package io.ashlar.kv.storage;

import org.jspecify.annotations.NullMarked;
