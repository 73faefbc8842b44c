package io.ashlar.resilience.pipeline;

import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.ResilienceEvent;

/**
 * The refusal of a call by a part of a pipeline.
 *
 * @param name the part that refused
 * @param rejection the exception that the caller gets
 */
public record CallRejected(String name, CallRejectedException rejection)
    implements ResilienceEvent {}
