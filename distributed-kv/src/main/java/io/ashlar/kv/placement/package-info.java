/** Replica placement: a table that assigns each partition to its hosts. */
@NullMarked
package io.ashlar.kv.placement;

import org.jspecify.annotations.NullMarked;
