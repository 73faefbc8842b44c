/**
 * A service registry, configuration, locks and ids, independent of their backend.
 *
 * <p>A {@link io.ashlar.coordination.Coordinator} supplies all four. Each subpackage connects one
 * backend: {@code raft} or {@code consul}.
 *
 * <p>Calls block, and end at the current {@link io.ashlar.resilience.Deadline}. An interrupt ends
 * them with a {@link io.ashlar.resilience.CallAbandonedException}, and the flag stays set.
 */
@NullMarked
package io.ashlar.coordination;

import org.jspecify.annotations.NullMarked;
