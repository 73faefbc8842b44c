package io.ashlar.messaging.task;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.engine.RetryPolicy;
import io.ashlar.messaging.engine.TypeRegistry;
import java.time.Duration;

/** The options of a task queue. Its builder documents them. */
record QueueSettings<T>(
    String name,
    TypeRegistry<Class<T>> types,
    Serializer serializer,
    Tracing tracing,
    RetryPolicy retries,
    int concurrency,
    Duration timeout,
    Duration lease,
    Duration pollInterval,
    Duration retention,
    Duration shutdownTimeout) {
  T deserialize(Envelope task) {
    var variant = types.find(task);
    return variant.handler().cast(serializer.deserialize(task.payload(), variant.type()));
  }
}
