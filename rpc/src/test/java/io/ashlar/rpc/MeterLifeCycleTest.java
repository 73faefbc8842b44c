package io.ashlar.rpc;

import io.ashlar.conventions.MeterBinderContract;
import io.micrometer.core.instrument.MeterRegistry;

class MeterLifeCycleTest extends MeterBinderContract {
  interface Stock {
    int count();
  }

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) throws Exception {
    RpcServer server = RpcServer.builder().name("stock").service(Stock.class, () -> 1).build();
    new RpcMetrics(server).bindTo(registry);
    return server;
  }
}
