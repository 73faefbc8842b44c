/** Assigns the replicas of partitions to numbered hosts, by their zones and weights. */
@NullMarked
package io.ashlar.kv.allocation;

import org.jspecify.annotations.NullMarked;
