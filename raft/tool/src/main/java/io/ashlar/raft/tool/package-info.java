/** A server and a client of the replicated map. */
@NullMarked
package io.ashlar.raft.tool;

import org.jspecify.annotations.NullMarked;
