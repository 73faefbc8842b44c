package io.ashlar.examples.microblog.lab;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three real processes with Kafka and two database servers, as the README starts them. */
@Tag("long")
@Timeout(600)
class ProcessesTest {
  @Test
  void noPostIsLostWhenADatabaseStopsAndTheLeaderIsKilled() throws Exception {
    PostgresServer.missing().ifPresent(Assumptions::abort);
    Settings settings =
        Settings.none()
            .with("PORT", FreePorts.nextRange(Lab.PORTS))
            .with("FANS", 500)
            .with("PULL_THRESHOLD", 50)
            .with("FAULT_SECONDS", 1)
            // The children would otherwise find the logging configuration of the tests.
            .with(
                "JAVA_OPTIONS",
                "-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dlogback.configurationFile=logback.xml")
            .with("LOAD", 5);
    try (Launcher launcher = new Launcher(settings);
        Lab lab = new Lab(launcher, settings, line -> {})) {
      Client site = new Client(lab.site(), Duration.ofMinutes(1));
      Client room = new Client(lab.controlRoom(), Duration.ofMinutes(1));
      assertThat(lab.run("celebrity", "")).contains("pulled, and reached the last of 500 fans");
      assertThat(press(lab, "/threshold/infinity")).isEqualTo(200);
      eventually(() ->
          assertThat(room.get("", "/state").join().findValuesAsString("pullThreshold"))
              .containsOnly("" + Integer.MAX_VALUE));
      assertThat(lab.run("celebrity", "")).contains("pushed, and reached the last of 500 fans");
      assertThatThrownBy(room.post("", "/experiments/kill")::join).hasMessageContaining("403");
      assertThat(press(lab, "/experiments/explode")).isEqualTo(400);
      assertThat(press(lab, "/experiments/kill?target=n9")).isEqualTo(400);

      launcher.kill("db1");
      assertThatThrownBy(lab::audit).hasMessage("db1 is down; type start db1");
      assertThatThrownBy(() -> lab.breakAtRandom(List.of()))
          .hasMessage("db1 is down; type start db1");
      assertThat(room.get("", "/state").join().at("/processes/db1").asString()).isEqualTo("down");
      eventually(() ->
          assertThat(Client.insist(() -> site.get("", "/search")).get("degraded").asBoolean())
              .isTrue());
      eventually(() ->
          assertThat(room.get("", "/state").join().findValuesAsString("db1")).contains("OPEN"));
      launcher.restart("db1");

      assertThat(lab.run("cut", "")).contains("Cut the link between the leader");
      assertThat(lab.run("suspend", "n3")).contains("Suspended");
      assertThat(press(lab, "/experiments/kill")).isEqualTo(202);
      Awaitility.await()
          .atMost(Duration.ofMinutes(5))
          .pollInterval(Duration.ofMillis(500))
          .until(
              () -> room.get("", "/state").join().at("/running/experiment").asString().isEmpty());

      assertThat(room.get("", "/state").join().at("/log/0/text").asString())
          .startsWith("Killed the leader");
      assertThat(lab.audit()).matches("acknowledged posts: [1-9]\\d*, lost: 0, duplicated: 0; .*");
      assertThat(launcher.directory().resolve("n1.log"))
          .content(UTF_8)
          .contains("\"service.name\":\"n1\"");
    }
  }

  private static int press(Lab lab, String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(lab.controlRoom().resolve(path))
            .header("X-Control-Room", "1")
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    return HttpClient.newHttpClient()
        .send(request, HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }
}
