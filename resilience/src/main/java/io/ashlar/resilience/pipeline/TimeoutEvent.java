package io.ashlar.resilience.pipeline;

import io.ashlar.resilience.ResilienceEvent;
import java.time.Duration;

/**
 * Reports that a call exceeded its pipeline's time limit.
 *
 * @param name the time limiter
 * @param limit the limit
 */
public record TimeoutEvent(String name, Duration limit) implements ResilienceEvent {}
