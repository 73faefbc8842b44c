/** A member of a Raft group, its map, and methods that only the leader runs. */
@NullMarked
package io.ashlar.spring.cluster;

import org.jspecify.annotations.NullMarked;
