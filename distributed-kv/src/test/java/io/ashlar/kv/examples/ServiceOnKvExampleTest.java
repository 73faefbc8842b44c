package io.ashlar.kv.examples;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.Cache;
import io.ashlar.kv.Bucket;
import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.KvClient;
import io.ashlar.kv.KvNode;
import io.ashlar.kv.KvStore;
import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a service on the key-value store needs every day. The client stands for a second process.
 */
class ServiceOnKvExampleTest {
  record Session(String user) {}

  private final String members = "ada=localhost:" + FreePorts.next();
  private final KvNode store =
      KvNode.builder(Cluster.of("ada", members))
          .partitions(8)
          .timeout(Duration.ofMinutes(1))
          .serveClients()
          .build();
  private final KvClient otherProcess =
      KvClient.builder(Cluster.ofClient(members)).timeout(Duration.ofMinutes(1)).build();

  @AfterEach
  void close() {
    otherProcess.close();
    store.close();
  }

  @Test
  void oneBucketIsRestoredUnderARunningApplication(@TempDir Path directory) {
    Bucket<String, String> plans = otherProcess.bucket("plans", String.class, String.class);
    Bucket<String, Long> balances = otherProcess.bucket("balances", String.class, Long.class);
    plans.put("acme", "paid");
    balances.put("acme", 10L);
    Path file = directory.resolve("monday.kv");
    store.backup(file);
    plans.put("acme", "overwritten by mistake");
    balances.put("acme", 25L);

    // snippet: restore one bucket
    store.clearBucket("plans");
    store.restore(file, "plans");
    // end

    assertThat(plans.get("acme")).isEqualTo("paid");
    assertThat(balances.get("acme")).isEqualTo(25);
  }

  @Test
  void manyKeysAreDeletedInOneCall() {
    Bucket<Integer, String> invoices = otherProcess.bucket("invoices", Integer.class, String.class);
    List<Integer> paid = IntStream.range(0, 10_000).boxed().toList();
    invoices.putAll(paid.stream().collect(Collectors.toMap(number -> number, _ -> "paid")));
    invoices.put(10_000, "open");

    // snippet: delete all
    invoices.deleteAll(paid);
    // end

    assertThat(invoices.entries()).containsExactly(Map.entry(10_000, "open"));
  }

  @Test
  void sessionIsRenewedUntilItsLogout() {
    String token = "7f3a";

    // snippet: renew
    ConditionalBucket<String, Session> sessions =
        store.conditionalBucket("sessions", String.class, Session.class);
    sessions.put(token, new Session("eve"), Duration.ofMinutes(30));

    Session session = sessions.getAndRenew(token, Duration.ofMinutes(30)); // null after a logout
    // end
    sessions.delete(token);

    assertThat(session).isEqualTo(new Session("eve"));
    assertThat(sessions.getAndRenew(token, Duration.ofMinutes(30))).isNull();
  }

  @Test
  void tenantHasOneLimitInAllProcesses() {
    InstantSource clock = InstantSource.fixed(Instant.parse("2030-01-01T12:00:30Z"));

    long allowed =
        IntStream.range(0, 150)
            .parallel()
            .filter(request -> admits(request % 2 == 0 ? store : otherProcess, "acme", clock))
            .count();

    assertThat(allowed).isEqualTo(100);
    assertThat(admits(store, "initech", clock)).isTrue();
    assertThat(admits(store, "acme", InstantSource.offset(clock, Duration.ofMinutes(1)))).isTrue();
  }

  private static boolean admits(KvStore store, String tenant, InstantSource clock) {
    // snippet: tenant limit
    BucketOptions options = BucketOptions.ofDefaults().withTimeToLive(Duration.ofMinutes(2));
    ConditionalBucket<String, Integer> usage =
        store.conditionalBucket("usage", String.class, Integer.class, options);

    String window = tenant + "/" + clock.instant().truncatedTo(ChronoUnit.MINUTES);
    boolean isAllowed = usage.update(window, used -> used == null ? 1 : used + 1) <= 100;
    // end
    return isAllowed;
  }

  @Test
  @Tag("long")
  void nearCacheSeesAChangeOfAnotherProcessSoon() {
    Bucket<String, String> plans = store.bucket("plans", String.class, String.class);
    // snippet: near cache
    Cache<String, Optional<String>> nearPlans =
        Cache.builder()
            .maximumSize(10_000)
            .expireAfterWrite(Duration.ofSeconds(5))
            .build((String tenant) -> Optional.ofNullable(plans.get(tenant)));
    // end
    assertThat(nearPlans.get("acme")).isEmpty();

    otherProcess.bucket("plans", String.class, String.class).put("acme", "paid");

    eventually(() -> assertThat(nearPlans.get("acme")).contains("paid"));
  }
}
