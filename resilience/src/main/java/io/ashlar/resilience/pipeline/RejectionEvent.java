package io.ashlar.resilience.pipeline;

import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.ResilienceEvent;

/**
 * Reports that a guard in a pipeline rejected a call.
 *
 * @param name the part that rejected
 * @param rejection the exception that the caller gets
 */
public record RejectionEvent(String name, CallRejectedException rejection)
    implements ResilienceEvent {}
