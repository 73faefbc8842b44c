package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.KvStore;
import io.ashlar.testkit.process.FreePorts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An instance as a node of the key-value store, and another one as its client. */
class KvTest {
  private final String members = "ashlar.kv.members=a=localhost:" + FreePorts.next();

  private static ApplicationContextRunner runner(String... properties) {
    return Applications.runner().withPropertyValues(properties);
  }

  @Test
  void clientReadsWhatTheNodeHasWritten(@TempDir Path directory) {
    runner(
            members,
            "ashlar.kv.self=a",
            "ashlar.kv.directory=" + directory,
            "ashlar.kv.bootstrap=true",
            "ashlar.kv.serve-clients=true",
            "ashlar.kv.memory=16MB",
            "ashlar.kv.timeout=1m")
        .run(node -> {
          node.getBean(KvStore.class)
              .bucket("capitals", String.class, String.class)
              .put("France", "Paris");

          HealthCheck health = node.getBean("ashlarKvHealth", HealthCheck.class);
          assertThat(health.name()).isEqualTo("kv");
          assertThat(health.isUp()).isTrue();
          assertThat(health.healthDetails().get("state")).isEqualTo("SERVING");
          MeterRegistry registry = new SimpleMeterRegistry();
          node.getBean("ashlarKvMetrics", MeterBinder.class).bindTo(registry);
          assertThat(registry.get("ashlar.kv.memory.limit").gauge().value()).isEqualTo(16 << 20);
          runner(members, "ashlar.kv.timeout=1m")
              .run(client -> {
                assertThat(
                        client
                            .getBean(KvStore.class)
                            .bucket("capitals", String.class, String.class)
                            .get("France"))
                    .isEqualTo("Paris");
                assertThat(client.getBean("ashlarKvHealth", HealthCheck.class).isUp()).isTrue();
                assertThat(client.getBean("ashlarKvHealth", HealthCheck.class).healthDetails())
                    .containsOnlyKeys("details");
              });
        });
  }

  @Test
  @Tag("ci")
  void nothingStartsWithoutProperties() {
    runner().run(context -> assertThat(context).doesNotHaveBean(KvStore.class));
  }

  @Test
  void incompletePropertiesFailTheStart() {
    runner("ashlar.kv.self=a")
        .run(context ->
            assertThat(context).getFailure().hasStackTraceContaining("members is required"));
    for (String property :
        List.of("directory=/data", "listen-address=localhost:1", "serve-clients=true")) {
      runner(members, "ashlar.kv." + property)
          .run(context -> assertThat(context).getFailure().hasStackTraceContaining("need self"));
    }
  }
}
