package io.ashlar.examples.shop;

import static io.ashlar.examples.shop.RunningShop.RELAXED;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.shop.attack.Visitor;
import io.ashlar.examples.shop.launch.SpringNode;
import io.ashlar.examples.shop.launch.TestTokens;
import io.ashlar.loadbalancer.proxy.ProxyConfig;
import io.ashlar.loadbalancer.proxy.ReverseProxy;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.redis.RedisServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The experiment of {@code docs/course/sessions.md}: four users on two instances behind the proxy.
 */
@Tag("soak")
class SessionsTest {
  private static final String PAGE = "../../docs/course/sessions.md";

  @TempDir Path data;

  private record User(String email, Visitor browser, Visitor api) {}

  /** The numbers of users who are still served. */
  private record Served(long bySession, long byToken) {
    static Served of(List<User> users) {
      return new Served(
          users.stream().filter(user -> user.browser().get("/account").status() == 200).count(),
          users.stream().filter(user -> user.api().get("/api/v1/me").status() == 200).count());
    }
  }

  private record Result(Served afterKill, Served afterLock) {}

  @Test
  void stickyRoutingLosesSessionsAndMissesALock() throws IOException {
    Result result = run("accounts,demo,sticky", true);

    assertDocumented(
        "sticky routing", result.afterKill().bySession(), result.afterLock().bySession());
  }

  @Test
  void redisAndTokensSurviveAKillButOnlyRedisLocksOutImmediately() throws IOException {
    Result result = run("accounts,demo", false);

    assertDocumented(
        "sessions in Redis", result.afterKill().bySession(), result.afterLock().bySession());
    assertDocumented("tokens", result.afterKill().byToken(), result.afterLock().byToken());
  }

  private static void assertDocumented(String mode, long afterKill, long afterLock) {
    assertThat(Path.of(PAGE))
        .content()
        .contains("| %s | %s of 4 | %s of 4".formatted(mode, afterKill, afterLock));
  }

  private Result run(String profiles, boolean affinity) throws IOException {
    URI front = URI.create("http://localhost:" + FreePorts.next());
    int a = FreePorts.next();
    int b = FreePorts.next();
    String database = PostgresServer.shared().createDatabase();
    String yaml =
        """
        listen: 127.0.0.1:%s
        admin: none
        warmUp: 0s
        clusters: {shop: {endpoints: ["127.0.0.1:%s", "127.0.0.1:%s"], policy: round-robin, affinity: %s}}
        routes: [{cluster: shop}]
        """
            .formatted(front.getPort(), a, b, affinity);
    try (RedisServer redis = RedisServer.startOrSkip()) {
      Map<String, String> properties = new HashMap<>(RELAXED);
      properties.putAll(
          Map.of(
              "spring.profiles.active",
              profiles,
              "spring.datasource.url",
              database,
              "spring.data.redis.url",
              redis.uri(),
              "ashlar.messaging.enabled",
              "false",
              "shop.part",
              "accounts",
              "shop.url",
              front.toString(),
              "shop.data",
              data.toString()));
      try (Launcher launcher = new Launcher(Settings.none().with("TIMEOUT_SECONDS", 60));
          ReverseProxy proxy = ReverseProxy.start(ProxyConfig.parse("sessions", yaml))) {
        for (int port : List.of(a, b)) {
          properties.put("server.port", Integer.toString(port));
          SpringNode.start(launcher, "accounts-" + port, Settings.none(), properties);
        }
        launcher.awaitReady();
        System.out.println(proxy);
        Visitor anonymous =
            new Visitor(
                front,
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
                reply -> {});
        List<User> toLock = users(anonymous);
        List<User> others = users(anonymous);
        assertThat(List.of(Served.of(toLock), Served.of(others))).containsOnly(new Served(4, 4));

        Visitor admin = anonymous.withToken(new TestTokens(front, database).admin());
        toLock.forEach(user ->
            admin
                .call(
                    "PUT", "http://127.0.0.1:" + b + "/api/v1/users/" + user.email() + "/lock", "")
                .expect(204));
        Served afterLock = Served.of(toLock);
        launcher.kill("accounts-" + a);
        return new Result(Served.of(others), afterLock);
      }
    }
  }

  private static List<User> users(Visitor anonymous) {
    List<Visitor> browsers = Stream.generate(anonymous::stranger).limit(4).toList();
    browsers.forEach(browser -> browser.get("/login")); // Round robin: two on each instance.
    return browsers.stream()
        .map(browser ->
            new User(
                browser.register(Map.of()),
                browser,
                browser.withToken(browser.grant().text("access_token"))))
        .toList();
  }
}
