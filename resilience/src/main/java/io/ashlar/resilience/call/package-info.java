/**
 * The common parts of all guards. Exported only to other modules of Ashlar.
 *
 * <p>{@link io.ashlar.resilience.call.Calls} makes calls, {@link
 * io.ashlar.resilience.call.CallFuture} is the future of asynchronous ones, {@link
 * io.ashlar.resilience.call.Attempt} knows why a call was stopped, {@link
 * io.ashlar.resilience.call.CallContext} carries the caller's context to other threads, and {@link
 * io.ashlar.resilience.call.AbandonedWork} keeps track of work whose caller has given up.
 */
@NullMarked
package io.ashlar.resilience.call;

import org.jspecify.annotations.NullMarked;
