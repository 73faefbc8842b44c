/**
 * The cells of one node, in memory or on disk, with a Merkle tree for each shard.
 *
 * <p>The glossary in {@code distributed-kv/docs/design.md} defines terms such as cell, shard and
 * epoch.
 */
@NullMarked
package io.ashlar.kv.storage;

import org.jspecify.annotations.NullMarked;
