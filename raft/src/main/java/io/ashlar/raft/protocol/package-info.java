/**
 * The messages that Raft's members exchange, and the values in them: entries and memberships.
 * {@link io.ashlar.raft.core} has the algorithm, and {@link io.ashlar.raft.wire} encodes the
 * messages.
 */
@NullMarked
package io.ashlar.raft.protocol;

import org.jspecify.annotations.NullMarked;
