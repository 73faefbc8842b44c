/**
 * Events: {@link io.ashlar.resilience.event.EventStream} passes the events of guards to listeners
 * without delaying calls.
 */
@NullMarked
package io.ashlar.resilience.event;

import org.jspecify.annotations.NullMarked;
