package io.ashlar.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.shop.launch.BreakIt;
import io.ashlar.examples.shop.launch.Deployment;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.redis.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shop with every service twice, as {@code start --replicated break} runs it. */
@Tag("soak")
class ReplicatedShopTest {
  @Test
  void ordersCompleteWithoutAnyOneServiceProcess(@TempDir Path data) throws IOException {
    RedisServer.missing().ifPresent(Assumptions::abort);
    try (Deployment shop = Deployment.in(data, FreePorts.next(), Map.of())) {
      shop.start(Deployment.Layout.REPLICATED);

      assertThat(shop.services()).hasSize(10);
      assertThat(BreakIt.run(shop, shop.services(), System.out::println))
          .endsWith("each is confirmed, charged and mailed once");
    }
  }
}
