package io.ashlar.examples.microblog.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A visit with two real browsers. It leaves pictures of the pages in {@code target/screenshots}.
 */
@Tag("soak")
class BrowserTest {
  @TempDir Path folder;

  @Test
  void imageArrivesInAnotherFeedAndEachButtonWorks() throws IOException {
    Chromium.find();
    Settings settings = Settings.ofEnvironment().with("PORT", FreePorts.nextRange(Lab.PORTS));
    try (Launcher launcher = new Launcher(settings);
        Lab lab = new Lab(launcher, settings, line -> {});
        Chromium author = new Chromium(folder.resolve("author"));
        Chromium reader = new Chromium(folder.resolve("reader"))) {
      visit(lab.site(), author, reader);
      author.open(URI.create("about:blank"), "");
      pressEachButton(lab.controlRoom(), reader);
      assertThat(lab.audit().acknowledged()).isPositive();
    }
  }

  private void visit(URI site, Chromium author, Chromium reader) throws IOException {
    enter(author, site.resolve("/signup"), "marie", "radium and polonium");
    look(author, "empty");
    enter(reader, site.resolve("/login"), "ada", Population.PASSWORD);
    reader.open(site.resolve("/users/marie"), "Followers");
    reader.click("#follow");
    reader.awaitText("Unfollow");
    reader.open(site, "Newest");
    reader.evaluate("window.isSamePage = true");

    author.type("text", "The view from my laboratory. #sunset");
    author.choose(Files.writeString(folder.resolve("broken.jpg"), "no image"));
    author.click("#compose button");
    author.awaitText("The file is no JPEG");
    author.choose(Files.write(folder.resolve("view.jpg"), Landscapes.draw(17)));
    author.click("#compose button");

    String post = "article:has(a[href=\"/users/marie\"])";
    reader.await("document.querySelector('" + post + " img')?.naturalWidth > 0");
    assertThat(reader.evaluate("window.isSamePage")).isEqualTo("true");
    reader.click(post + " .like");
    author.await("document.querySelector('.like')?.innerText.trim() == '1'");
    reader.await("document.querySelector('" + post + " .like').innerText.trim() == '1'");
    look(reader, "feed");
    reader.click(post + " [title=Comments]");
    reader.await("document.readyState == 'complete' && document.querySelector('#comment') != null");
    reader.type("text", "Beautiful, @marie!");
    reader.click("#comment");
    reader.awaitText("Beautiful");
    look(reader, "thread");
    reader.open(site.resolve("/users/celebrity"), "100,0"); // the fans, and some sample users
    look(reader, "profile");
    reader.open(site.resolve("/?size=3"), "Newest");
    reader.click("#more a");
    reader.await("document.querySelectorAll('article').length >= 6");

    author.click(".actions .last button");
    reader.await("document.querySelector('" + post + "') == null");
  }

  private static void enter(Chromium browser, URI form, String name, String password)
      throws IOException {
    browser.open(form, "Password");
    browser.type("name", name);
    browser.type("password", password);
    browser.screenshot("login", 360, "light");
    browser.click("main button");
    browser.awaitText("Popular");
  }

  private static void pressEachButton(URI room, Chromium browser) throws IOException {
    browser.open(room, "raft leader");
    int reports = 0;
    for (Experiment experiment : Experiment.values()) {
      browser.click("[data-experiment=" + experiment.id() + "]");
      String symptom =
          switch (experiment) {
            case KILL, WIPE, BROKER -> "killed";
            case SUSPEND -> "suspended";
            case CUT -> "do not reach each other";
            case DATABASE -> "breaker open";
            case ADD, CELEBRITY -> "";
          };
      browser.await("document.querySelector('.system').innerText.includes('" + symptom + "')");
      browser.screenshot("room-" + experiment.id(), 1_280, "light");
      browser.await(
          "document.querySelector('#log').innerText.split('Done after').length > " + ++reports);
    }
    browser.click("#purge");
    look(browser, "room");
    System.out.println(browser.evaluate("document.querySelector('#log').innerText"));
    assertThat(browser.evaluate("document.querySelector('#verdict').innerText"))
        .endsWith("lost: 0, duplicated: 0");
  }

  private static void look(Chromium browser, String page) throws IOException {
    browser.screenshot(page, 360, "light");
    browser.screenshot(page, 1_280, "dark");
    browser.screenshot(page, 1_280, "light");
  }
}
