/**
 * A running node or client: its event loop, its threads and its directory.
 *
 * <p>The glossary in {@code distributed-kv/docs/design.md} defines terms such as cell, shard and
 * epoch.
 */
@NullMarked
package io.ashlar.kv.node;

import org.jspecify.annotations.NullMarked;
