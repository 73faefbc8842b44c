package io.ashlar.examples.microblog.lab;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.samskivert.mustache.Mustache;
import io.ashlar.conventions.Chromium;
import io.ashlar.examples.microblog.platform.Resources;
import io.ashlar.examples.microblog.platform.Servers;
import io.javalin.Javalin;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The control room's page in a real browser, with a stub in place of the launcher. */
@Tag("long")
class ControlRoomPageTest {
  private static final String STATE =
      """
      {"processes": {"n1": "up", "n2": "up", "n3": "up", %s "kafka": "up"}, "statuses": {}, "lags": [],
       "traffic": [], "totals": {"requests": 0, "failed": 0}, "verdictText": "lost: 0", "verdictAge": 0,
       "verdict": {"lost": 0, "duplicated": 0, "pending": 0}, "running": {"experiment": "", "step": ""}, "log": []}
      """;

  private final List<String> targets = new CopyOnWriteArrayList<>();
  private volatile String state = STATE.formatted("\"n4\": \"up\",");
  private final Javalin launcher =
      Servers.create(
              config -> {
                config.routes.get("/", http -> http.html(page()));
                Servers.addFiles(config, ControlRoom.class, "room.css", "room.js");
                config.routes.get("/state", http -> http.result(state));
                config.routes.post(
                    "/experiments/suspend", http -> targets.add(http.queryParam("target")));
                config.routes.post("/purge", http -> {});
              })
          .start("127.0.0.1", 0);

  @AfterEach
  void stop() {
    launcher.stop();
  }

  @Test
  void buttonNamesTheLeaderOnceItsTargetIsRemoved(@TempDir Path profile) throws IOException {
    try (Chromium browser = new Chromium(profile)) {
      aimAtTheFourthInstance(browser);

      state = STATE.formatted("");

      browser.await("target.length == 4");
      assertThat(browser.evaluate("document.querySelector('[data-aimed]').innerText"))
          .isEqualTo("Suspend the leader");
    }
  }

  @Test
  void progressComesIntoViewWhenAnExperimentStarts(@TempDir Path profile) throws IOException {
    try (Chromium browser = new Chromium(profile)) {
      aimAtTheFourthInstance(browser);
      browser.resize(320, 400);
      browser.evaluate("scrollTo(0, document.body.scrollHeight)");

      browser.evaluate("document.querySelector('[data-aimed]').click()");
      state = state.replace("\"step\": \"\"", "\"step\": \"The push has reached 12,250 fans.\"");

      browser.awaitText("12,250 fans");
      browser.await("(box => box.top >= 0 && box.top < innerHeight)(step.getBoundingClientRect())");
      browser.inspect("room-progress");
    }
  }

  @Test
  void doubleClickStartsOneExperiment(@TempDir Path profile) throws IOException {
    try (Chromium browser = new Chromium(profile)) {
      aimAtTheFourthInstance(browser);
      // The worst case is a poll that enables the button before the second click.
      browser.evaluate("addEventListener('click', event => event.target.disabled = false)");

      browser.doubleClick("[data-aimed]");
      browser.doubleClick("#purge");

      browser.awaitText("The edge cache is empty.");
      eventually(() -> assertThat(targets).containsExactly("n4"));
    }
  }

  private void aimAtTheFourthInstance(Chromium browser) {
    browser.open(URI.create("http://127.0.0.1:" + launcher.port()), "lost: 0");
    browser.evaluate("target.value = 'n4'; target.dispatchEvent(new Event('change'))");
    browser.awaitText("Suspend n4");
  }

  private static String page() {
    Map<String, Object> button = Map.of("id", "suspend", "title", "Suspend", "aimed", true);
    return Mustache.compiler()
        .defaultValue("")
        .compile(Resources.text(ControlRoom.class, "room.html"))
        .execute(Map.of("experiments", List.of(button)));
  }
}
