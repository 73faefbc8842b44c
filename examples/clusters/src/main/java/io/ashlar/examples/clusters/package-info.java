/** A Raft group and a key-value cluster on real processes, which are disturbed under load. */
@NullMarked
package io.ashlar.examples.clusters;

import org.jspecify.annotations.NullMarked;
