/** A server, a client and a demonstration of the replicated map. */
@NullMarked
package io.ashlar.raft.tool;

import org.jspecify.annotations.NullMarked;
