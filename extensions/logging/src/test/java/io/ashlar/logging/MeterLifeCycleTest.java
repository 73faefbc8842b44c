package io.ashlar.logging;

import ch.qos.logback.classic.LoggerContext;
import io.ashlar.conventions.MeterBinderContract;
import io.micrometer.core.instrument.MeterRegistry;

class MeterLifeCycleTest extends MeterBinderContract {
  @Override
  protected boolean removesMetersOnClose() {
    return false;
  }

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) throws Exception {
    LoggerContext context = new LoggerContext();
    new LoggingMetrics(context).bindTo(registry);
    return context::stop;
  }
}
