/** Coordination without a server, on the replicated map of {@code ashlar-raft-map}. */
@NullMarked
package io.ashlar.coordination.raft;

import org.jspecify.annotations.NullMarked;
