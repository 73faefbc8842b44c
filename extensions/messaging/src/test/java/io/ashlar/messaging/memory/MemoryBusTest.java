package io.ashlar.messaging.memory;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.BusContractTest;

class MemoryBusTest extends BusContractTest {
  @Override
  protected Bus bus() {
    return test.bus();
  }
}
