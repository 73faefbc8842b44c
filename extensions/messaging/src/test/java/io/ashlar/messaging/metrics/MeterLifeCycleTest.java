package io.ashlar.messaging.metrics;

import io.ashlar.conventions.MeterBinderContract;
import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.outbox.Outbox;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("server")
class MeterLifeCycleTest extends MeterBinderContract {
  @RegisterExtension final Fixture test = new Fixture();

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) throws Exception {
    Outbox outbox = test.outbox(test.bus());
    MessagingMetrics.of(outbox).bindTo(registry);
    return outbox;
  }
}
