/**
 * The messages between nodes. {@code docs/formats/kv.md} specifies their bytes.
 *
 * <p>The glossary in {@code distributed-kv/docs/design.md} defines terms such as cell, shard and
 * epoch.
 */
@NullMarked
package io.ashlar.kv.protocol;

import org.jspecify.annotations.NullMarked;
