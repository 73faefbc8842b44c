package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.engine.RetryPolicy;
import io.ashlar.messaging.engine.TypeRegistry;
import java.time.Duration;

/** The options of an inbox. Its builder documents them. */
record InboxSettings(
    Bus bus,
    TypeRegistry<MessageHandler<Object>> handlers,
    Serializer serializer,
    Tracing tracing,
    RetryPolicy retries,
    String idHeader,
    int concurrency,
    Duration timeout,
    Duration retention,
    Duration shutdownTimeout,
    Duration pollInterval) {}
