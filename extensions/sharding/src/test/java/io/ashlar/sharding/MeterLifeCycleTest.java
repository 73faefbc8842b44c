package io.ashlar.sharding;

import io.ashlar.conventions.MeterBinderContract;
import io.ashlar.sharding.metrics.ShardingMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

@Tag("server")
class MeterLifeCycleTest extends MeterBinderContract {
  @AutoClose private final Databases databases = new Databases();
  private final DataSource shard = databases.create();

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) throws Exception {
    ShardedDatabase source =
        ShardedDatabase.builder().shard("s0", shard).table("orders", "id").build();
    ShardingMetrics.of(source).bindTo(registry);
    return source;
  }
}
