package io.ashlar.examples.shortener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.conventions.Chromium;
import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three instances and their proxy, in this JVM. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShortenerExampleTest {
  static final Settings SMALL =
      Settings.none().with("TIMEOUT_SECONDS", 60).with("CLICK_SECONDS", 0.1).with("REQUESTS", 60);

  private final Launcher launcher = new Launcher(SMALL.with("MODE", "threads"));
  private Deployment service;
  private BreakIt visitor;

  @BeforeAll
  void start() throws IOException {
    service = new Deployment(launcher, SMALL.with("PORT", FreePorts.nextRange(Deployment.PORTS)));
    visitor = new BreakIt(service);
  }

  @AfterAll
  void stop() {
    try (launcher) {
      service.close();
    }
  }

  private HttpResponse<String> shorten(String target) {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(2))
        .until(
            () -> visitor.send("POST", service.url() + "/links", target),
            reply -> reply.statusCode() < 500);
  }

  @Test
  void linkWorksOnEveryInstanceAndItsClicksAddUp() throws Exception {
    String link = shorten("https://example.org/grüße?a=1#top").body().strip();
    String code = link.substring(service.url().length() + 1);

    for (String name : service.names()) {
      String direct = service.urlOf(name) + "/" + code;
      assertThat(visitor.read("HEAD", direct).statusCode()).isEqualTo(302);
      assertThat(visitor.read("GET", direct).headers().firstValue("Location"))
          .contains("https://example.org/gr%C3%BC%C3%9Fe?a=1#top");
    }

    await().atMost(Duration.ofMinutes(2)).until(() -> visitor.clicksOf(code) == 3);
  }

  @Test
  void mistakesGetTheirStatus() throws Exception {
    assertThat(shorten("javascript:alert(1)").statusCode()).isEqualTo(400);
    assertThat(visitor.read("GET", service.url() + "/00000000000").statusCode()).isEqualTo(404);
    assertThat(visitor.read("GET", service.url() + "/absent/clicks").statusCode()).isEqualTo(404);
    assertThat(visitor.read("GET", service.url() + "/").body()).contains("<form>");
    assertThatThrownBy(() -> service.replace("n9")).hasMessageStartingWith("n9 is none of");
  }

  @Test
  void everyLinkWorksAfterAnInstanceEndsAndAFourthJoins() throws Exception {
    BreakIt.Result result = new BreakIt(service).run(launcher, SMALL, line -> {});

    assertThat(service.names()).containsExactly("n1", "n3", "n4");
    assertThat(result.links()).isPositive();
    assertThat(result.redirects()).isGreaterThan(50);
    assertThat(result.failedRedirects()).isZero();
    assertThat(result.lostLinks()).isZero();
  }

  @Test
  @Tag("long")
  void pageShortensALinkInABrowser(@TempDir Path profile) throws IOException {
    shorten("https://example.org/once-the-proxy-is-ready");
    try (Chromium browser = new Chromium(profile)) {
      browser.open(URI.create(service.url()), "Shorten a link");
      browser.type("target", "http://localhost:3000/app?f=a|b");
      browser.doubleClick("button");

      browser.awaitText(service.url() + "/");
      browser.awaitText("Clicks so far: 0");
      browser.inspect("shortener");

      String link = browser.evaluate("result.innerText");
      browser.evaluate("addEventListener('unload', () => {})"); // Back then loads the page anew.
      browser.evaluate(
          "fetch(new URL(result.innerText).pathname, {redirect: 'manual'}).then(() => {})");
      browser.open(URI.create(service.url() + "/nothing"), "no such link");
      browser.evaluate("history.back()");
      browser.awaitText(link);
      browser.awaitText("Clicks so far: 1");

      browser.evaluate(
          "document.forms[0].elements.target.value = 'example.org/' + 'a'.repeat(20000)");
      browser.click("button");
      browser.awaitText("the address is too long");

      browser.evaluate("window.fetch = () => new Promise(() => {})"); // A node hangs.
      browser.type("target", "/second");
      browser.click("button");
      assertThat(browser.evaluate("result.innerText")).isEqualTo("Shortening…");
    }
  }

  @Test
  @Tag("long")
  void plannedReplacementLosesNoClick() throws Exception {
    Settings settings =
        SMALL.with("PORT", FreePorts.nextRange(Deployment.PORTS)).with("CLICK_SECONDS", 600);
    try (Launcher own = new Launcher(settings);
        Deployment processes = new Deployment(own, settings)) {
      BreakIt reader = new BreakIt(processes);
      String link =
          reader.send("POST", processes.urlOf("n1") + "/links", "https://example.org").body();
      String code = link.strip().replaceFirst(".*/", "");
      reader.read("GET", processes.urlOf("n1") + "/" + code);

      processes.replace("n1");

      assertThat(reader.clicksOf(code)).isOne();
      own.kill("n2");
      assertThatThrownBy(() -> processes.replace("n3")).hasMessage("n2 is down; type start n2");
    }
  }
}
