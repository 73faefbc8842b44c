package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.Chromium;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The admin page in a real browser. It leaves pictures in {@code target/screenshots}. */
@Tag("long")
class AdminPageTest {
  private static final String OK = Origin.response(200, "ok");
  private static final String TEXT = "document.body.innerText";

  private final int port = FreePorts.next();
  private final URI page = URI.create("http://127.0.0.1:" + port);

  @Test
  void stoppedProxyShowsNoHealthyServer(@TempDir Path profile) throws IOException {
    try (Chromium browser = new Chromium(profile);
        Origin a = Origin.of(OK);
        Origin b = Origin.of(OK)) {
      ReverseProxy proxy = start(a, b);
      try (proxy) {
        browser.open(page, "healthy");
      }

      browser.awaitText("The proxy does not");
      assertThat(browser.evaluate(TEXT)).doesNotContain("healthy");
    }
  }

  @Test
  void restartedProxyShowsNoNegativeRate(@TempDir Path profile) throws IOException {
    try (Chromium browser = new Chromium(profile);
        Origin a = Origin.of(OK);
        Origin b = Origin.of(OK)) {
      try (ReverseProxy proxy = start(a, b)) {
        for (int i = 0; i < 100; i++) {
          Proxies.get(proxy, "/" + i);
        }
        browser.open(page, "healthy");
        browser.await("before.get('shop').requests == 100");
      }
      browser.evaluate(
          """
          window.figures = [];
          new MutationObserver(() => document.querySelectorAll('b, td').forEach(cell => figures.push(cell.textContent)))
              .observe(document.body, {childList: true, subtree: true})
          """);

      ReverseProxy restarted = start(a, b);
      try (restarted) {
        browser.await("before.get('shop').requests == 0");
      }

      assertThat(browser.evaluate("figures.join(' ')"))
          .contains("healthy")
          .doesNotContainPattern("-\\d");
    }
  }

  @Test
  void drainSurvivesADoubleClickKeepsTheFocusAndAsksBeforeTheLastServer(@TempDir Path profile)
      throws IOException {
    try (Chromium browser = new Chromium(profile);
        Origin a = Origin.of(OK);
        Origin b = Origin.of(OK);
        ReverseProxy proxy = start(a, b)) {
      browser.open(page, "healthy");
      browser.await("document.querySelector('img')?.naturalWidth > 0");
      browser.inspect("admin");
      browser.evaluate("window.questions = []; window.confirm = text => !questions.push(text)");

      browser.evaluate("document.querySelector('" + button(a) + "').focus()");
      browser.doubleClick(button(a));
      browser.awaitText("undrain");
      assertThat(browser.evaluate("document.activeElement.matches('" + button(a) + "')"))
          .isEqualTo("true");

      browser.click(button(b));
      assertThat(browser.evaluate("questions.join()"))
          .isEqualTo("127.0.0.1:" + b.port() + " is the last server in rotation. Drain it?");
      assertThat(Proxies.admin(proxy, "/status")).containsOnlyOnce("DRAINING");

      browser.evaluate("window.confirm = () => true");
      browser.doubleClick(button(b));
      browser.await("document.querySelectorAll('td.DRAINING').length == 2");
    }
  }

  @Test
  void restartIsReportedAsTheEndOfADrain(@TempDir Path profile) throws IOException {
    try (Chromium browser = new Chromium(profile);
        Origin a = Origin.of(OK);
        Origin b = Origin.of(OK)) {
      try (ReverseProxy _ = start(a, b)) {
        browser.open(page, "healthy");
        browser.click(button(a));
        browser.awaitText("Done: drain");
      }

      try (ReverseProxy _ = start(a, b)) {
        browser.awaitText("ended all drains");
        assertThat(browser.evaluate(TEXT)).doesNotContain("Done");
        browser.inspect("restarted");
      }
    }
  }

  @Test
  void drainAsksBeforeTheLastServerWhileItsHealthChecksFail(@TempDir Path profile)
      throws IOException {
    try (Chromium browser = new Chromium(profile);
        Origin sick = Origin.of(Origin.response(500, "sick"));
        ReverseProxy _ =
            start("{check: /health, endpoints: ['127.0.0.1:%s']}".formatted(sick.port()))) {
      browser.open(page, "panic mode");
      browser.evaluate("window.questions = []; window.confirm = text => !questions.push(text)");

      browser.click(button(sick));

      assertThat(browser.evaluate("questions.join()"))
          .endsWith("is the last server in rotation. Drain it?");
    }
  }

  @Test
  void ringGivesAnIdleBackupNoKeys() throws IOException {
    try (Origin main = Origin.of(OK);
        Origin backup = Origin.of(OK);
        ReverseProxy proxy =
            start(
                "{policy: ring, key: path, endpoints: ['127.0.0.1:%s', '127.0.0.1:%s backup']}"
                    .formatted(main.port(), backup.port()))) {
      assertThat(Proxies.admin(proxy, "/ring?cluster=shop"))
          .contains(":" + main.port())
          .doesNotContain(":" + backup.port());
    }
  }

  private static String button(Origin server) {
    return "[data-server=\"127.0.0.1:" + server.port() + "\"]";
  }

  private ReverseProxy start(Origin a, Origin b) throws IOException {
    return start(
        "{policy: ring, key: path, endpoints: ['127.0.0.1:%s', '127.0.0.1:%s']}"
            .formatted(a.port(), b.port()));
  }

  private ReverseProxy start(String cluster) throws IOException {
    String yaml =
        """
        listen: 127.0.0.1:0
        admin: 127.0.0.1:%s
        threads: 1
        warmUp: 0s
        drainTimeout: 0s
        clusters: {shop: %s}
        routes: [{cluster: shop}]
        """;
    return ReverseProxy.start(ProxyConfig.parse("lb", yaml.formatted(port, cluster)));
  }
}
