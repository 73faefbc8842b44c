package io.ashlar.coordination;

import io.ashlar.conventions.MeterBinderContract;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("server")
class MeterLifeCycleTest extends MeterBinderContract {
  @RegisterExtension final Clients clients = new Clients(Backend.RAFT);

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) throws Exception {
    Coordinator coordinator = clients.coordinator();
    new CoordinationMetrics(coordinator).bindTo(registry);
    return coordinator;
  }
}
