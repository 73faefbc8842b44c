package io.ashlar.conventions;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import org.slf4j.LoggerFactory;

class MeterBinderContractTest extends MeterBinderContract {

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) throws Exception {
    if (!registry.getMeters().isEmpty()) {
      LoggerFactory.getLogger(getClass()).warn("calls replaces the meter of an open object");
      registry.clear();
    }
    Meter own = registry.counter("calls");
    return () ->
        registry.getMeters().stream().filter(meter -> meter == own).forEach(registry::remove);
  }
}
