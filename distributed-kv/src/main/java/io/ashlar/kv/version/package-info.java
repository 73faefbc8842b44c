/**
 * The versions of one key's value, and how two replicas agree on them.
 *
 * <p>The glossary in {@code distributed-kv/docs/design.md} defines terms such as cell, shard and
 * epoch.
 */
@NullMarked
package io.ashlar.kv.version;

import org.jspecify.annotations.NullMarked;
