/**
 * The common parts of all guards. Exported only to other modules of Ashlar.
 *
 * <p>{@code Calls} makes calls, and {@code GuardFuture} is the future of asynchronous ones. {@code
 * CallContext} holds the caller's deadline and its current {@code Attempt}. An {@code Observation}
 * decides what a call says about its service when a time limit surrounds it.
 */
@NullMarked
package io.ashlar.resilience.call;

import org.jspecify.annotations.NullMarked;
