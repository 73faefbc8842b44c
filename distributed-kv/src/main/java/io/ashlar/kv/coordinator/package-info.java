/** Quorum reads and writes: the calls that wait for replicas. */
@NullMarked
package io.ashlar.kv.coordinator;

import org.jspecify.annotations.NullMarked;
