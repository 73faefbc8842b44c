package io.ashlar.messaging.outbox;

import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.Tracing;
import java.time.Duration;
import java.time.InstantSource;

/** The options of an outbox. Its builder documents them. */
record OutboxSettings(
    String name,
    Serializer serializer,
    Tracing tracing,
    InstantSource clock,
    Duration pollInterval,
    Duration linger,
    Duration lease,
    Duration retention) {}
