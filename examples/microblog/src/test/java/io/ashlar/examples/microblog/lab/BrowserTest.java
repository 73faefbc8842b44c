package io.ashlar.examples.microblog.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.Chromium;
import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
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
  void postArrivesInAnotherFeedAndOutlivesTheLeader() throws IOException {
    Chromium.assumeInstalled();
    Settings settings = Settings.ofEnvironment().with("PORT", FreePorts.nextRange(Lab.PORTS));
    try (Launcher launcher = new Launcher(settings);
        Lab lab = new Lab(launcher, settings, line -> {});
        Chromium author = new Chromium(folder.resolve("author"));
        Chromium reader = new Chromium(folder.resolve("reader"))) {
      visit(lab.site(), author, reader);
      killTheLeader(lab, author, reader);
      pressTheOtherButtons(reader);
      killServersBehindTheLaunchersBack(launcher, reader);
      assertThat(lab.audit()).contains("lost: 0");
    }
  }

  private void visit(URI site, Chromium author, Chromium reader) throws IOException {
    enter(author, site.resolve("/signup"), "marie", "radium and polonium");
    author.inspect("empty");
    enter(reader, site.resolve("/login"), "ada", Population.PASSWORD);
    reader.open(site.resolve("/users/marie"), "Followers");
    reader.click("#follow");
    reader.awaitText("Unfollow");
    reader.open(site, "Newest");
    reader.evaluate("window.isSamePage = true");

    author.type("text", "The view from my laboratory. #sunset");
    author.awaitText("244 left");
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
    reader.inspect("feed");
    reader.click(post + " [title=Comments]");
    reader.await("document.readyState == 'complete' && document.querySelector('#comment') != null");
    reader.type("text", "Beautiful, @marie!");
    reader.click("#comment");
    reader.awaitText("Beautiful");
    reader.inspect("thread");
    reader.open(site.resolve("/users/celebrity"), "@ada");
    reader.inspect("profile");
    reader.open(site.resolve("/?size=3"), "Newest");
    reader.click("#more a");
    reader.await("document.querySelectorAll('article').length >= 6");

    // Only the first page is live, and the load may have pushed the post off a page of three.
    reader.open(site, "The view from my laboratory");
    author.evaluate("window.confirm = () => true");
    author.click(".actions .last button");
    reader.await("document.querySelector('" + post + "') == null");
  }

  private static void enter(Chromium browser, URI form, String name, String password)
      throws IOException {
    browser.open(form, "Password");
    browser.type("name", name);
    browser.type("password", password);
    browser.inspect("login");
    browser.click("main button");
    browser.awaitText("Popular");
  }

  private static void killTheLeader(Lab lab, Chromium author, Chromium operator)
      throws IOException {
    String text = "Written before the leader died.";
    author.open(lab.site(), "Newest");
    author.type("text", text);
    author.click("#compose button");
    author.await("document.querySelector('#posts').innerText.includes('" + text + "')");

    operator.open(lab.controlRoom(), "raft leader");
    operator.inspect("room");
    operator.click("[data-experiment=kill]");
    operator.awaitText("Killed the leader");
    operator.await(
        "/down|starting/.test(instances.innerText) && instances.innerText.includes('raft leader')");
    operator.screenshot("room-kill");
    author.open(lab.site(), text);

    operator.awaitText("Done after");
    author.open(lab.site().resolve("/users/marie"), text);
  }

  private static void pressTheOtherButtons(Chromium operator) {
    int reports = 1;
    // ChaosTest runs the other maintenance operations.
    var experiments = EnumSet.range(Experiment.SUSPEND, Experiment.ADD);
    experiments.add(Experiment.CELEBRITY);
    for (Experiment experiment : experiments) {
      operator.click("[data-experiment=" + experiment.id() + "]");
      String symptom =
          switch (experiment) {
            case WIPE, BROKER -> "down";
            case SUSPEND -> "silent";
            case CUT -> "do not reach each other";
            case DATABASE -> "breaker open";
            default -> "";
          };
      operator.await("document.querySelector('.system').innerText.includes('" + symptom + "')");
      operator.await(
          "document.querySelector('#log').innerText.split('Done after').length > " + ++reports);
    }
    operator.click("#purge");
    assertThat(operator.evaluate("document.querySelector('#verdict').innerText"))
        .endsWith("lost: 0, duplicated: 0");
  }

  /** Fails if the tiles of these servers say "up" whatever has happened to them. */
  private static void killServersBehindTheLaunchersBack(Launcher launcher, Chromium operator)
      throws IOException {
    List<String> servers = List.of("db1", "db2", "kafka");
    // The ports distinguish these databases from those of other tests in this JVM.
    String ports =
        launcher
            .describe()
            .lines()
            .filter(line -> line.startsWith("db"))
            .map(line -> line.replaceFirst(".*port ", "--port="))
            .collect(Collectors.joining("|"));
    ProcessHandle.current()
        .children()
        .filter(child ->
            child.info().commandLine().orElse("").matches(".*(" + ports + "|kafka\\.Kafka) .*"))
        .forEach(ProcessHandle::destroyForcibly);

    operator.await("servers.innerText.match(/down/g).length == 3");
    operator.awaitText("s old, because the checker");
    operator.screenshot("room-down");
    servers.parallelStream().forEach(launcher::restart);
    operator.awaitText("Checked ");
  }
}
