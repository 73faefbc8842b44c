package io.ashlar.storage.lsm;

import io.ashlar.conventions.MeterBinderContract;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class MeterLifeCycleTest extends MeterBinderContract {
  @TempDir Path directory;

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) throws Exception {
    LsmStore store = LsmStore.open(Files.createTempDirectory(directory, "owner").resolve("orders"));
    new LsmMetrics(store).bindTo(registry);
    return store;
  }
}
