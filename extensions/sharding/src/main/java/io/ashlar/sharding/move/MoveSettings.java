package io.ashlar.sharding.move;

import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The options of a rebalancer. Its builder documents them.
 *
 * @param minReplicas null for as many as the source has
 */
public record MoveSettings(
    UnaryOperator<String> connectionInfo,
    int bucketsPerGroup,
    Duration maxPause,
    Duration maxWait,
    @Nullable Integer minReplicas,
    Predicate<String> beforeSwitch) {}
