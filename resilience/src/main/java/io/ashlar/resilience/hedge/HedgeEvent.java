package io.ashlar.resilience.hedge;

import io.ashlar.resilience.ResilienceEvent;
import java.time.Duration;

/**
 * Reports that a hedge is starting an extra attempt for a slow call.
 *
 * @param name the hedge
 * @param attempt the number of the attempt, from 2
 * @param delay how long the call had taken by then
 */
public record HedgeEvent(String name, int attempt, Duration delay) implements ResilienceEvent {}
