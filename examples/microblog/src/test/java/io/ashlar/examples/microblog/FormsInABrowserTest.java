package io.ashlar.examples.microblog;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.Chromium;
import io.ashlar.examples.microblog.RunningSite.User;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A person who double-clicks every form, and keeps typing while the site works. */
@ExtendWith(RunningSite.Shared.class)
@Tag("long")
class FormsInABrowserTest {
  private static final String TEXT = "document.querySelector('[name=text]').value";
  private static final String ARTICLES = "document.querySelectorAll('article').length";

  @Test
  void secondClickIsHarmlessAndPagesKeepTextFocusAndPosts(RunningSite site, @TempDir Path profile)
      throws IOException, SQLException {
    Chromium.assumeInstalled();
    User author = site.signUp("author");
    List<String> posts = Stream.of("one", "two", "three", "four").map(author::post).toList();
    try (Chromium browser = new Chromium(profile)) {
      enter(browser, site, "/signup");
      browser.open(site.url.resolve("/users/" + author.name()), "Followers: 0");
      browser.doubleClick("#follow");
      browser.awaitText("Followers: 1");
      browser.inspect("profile");

      readOlderPages(browser, site, author, posts);
      publishAndDelete(browser, site);

      browser.doubleClick("[action=\"/logout\"] button");
      browser.awaitText("Sign up");
      enter(browser, site, "/login");
      browser.open(site.url.resolve("/search?q=nowhere"), "No post contains all of these words");
      browser.inspect("search");
      logOutInAnotherTab(browser);
    }
  }

  @Test
  void deletedPostLeavesTheSecondPage(RunningSite site, @TempDir Path profile)
      throws IOException, SQLException {
    User author = site.signUp("author");
    List<String> posts = Stream.of("one", "two", "three", "four").map(author::post).toList();
    try (Chromium browser = new Chromium(profile)) {
      openFeedOf(author, browser, site);
      browser.click("#more a");
      browser.await(ARTICLES + " == 4");

      author.send(posts.get(0) + "/delete");

      browser.await(ARTICLES + " == 3");
    }
  }

  @Test
  void partialSecondPageSaysSoAndIsCompletedAfterTheOutage(RunningSite site, @TempDir Path profile)
      throws IOException, SQLException {
    User author = site.signUp("author");
    Stream.of("one", "two", "three", "four").forEach(author::post);
    try (Chromium browser = new Chromium(profile)) {
      openFeedOf(author, browser, site);
      // The second page arrives as in an outage: with its notice, and without one of its posts.
      browser.evaluate(
          """
          window.healthyFetch = fetch;
          window.fetch = async url => {
            const html = await (await healthyFetch(url)).text();
            return new Response(!url.includes('cursor') ? html
                : html.replace(/(id="degraded".*?) hidden/, '$1').replace(/<article.*?<.article>/s, ''));
          }
          """);

      browser.click("#more a");

      browser.await(ARTICLES + " == 3 && !degraded.hidden");
      browser.evaluate("window.fetch = healthyFetch");
      browser.await(ARTICLES + " == 4 && degraded.hidden");
    }
  }

  @Test
  void errorsLeaveTheReaderOnTheForm(RunningSite site, @TempDir Path profile)
      throws IOException, SQLException {
    User reader = site.signUp("reader");
    User author = site.signUp("author");
    try (Chromium browser = new Chromium(profile)) {
      browser.open(site.url.resolve("/login"), "Password");
      browser.type("name", reader.name());
      browser.type("password", "a typo in it");
      browser.doubleClick("main button");
      browser.awaitText("The name or the password is wrong.");
      browser.inspect("login");
      browser.type("password", "a password"); // The form has kept the name.
      browser.click("main button");
      browser.awaitText("Popular");

      browser.open(site.url.resolve("/users/" + author.name()), "Followers: 0");
      // The proxy responds like this while no instance is up.
      browser.evaluate(
          "window.healthyFetch = fetch; window.fetch = async () => new Response('', {status: 503})");
      browser.click("#follow");
      browser.awaitText("The site is unavailable.");

      browser.evaluate("window.fetch = healthyFetch");
      browser.click("#follow");
      browser.awaitText("Followers: 1");
    }
  }

  @Test
  void lastPostStaysWhenANewOneArrives(RunningSite site, @TempDir Path profile)
      throws IOException, SQLException {
    User author = site.signUp("author");
    Stream.of("one", "two", "three", "four").forEach(author::post);
    try (Chromium browser = new Chromium(profile)) {
      browser.resize(1_280, 800);
      openFeedOf(author, browser, site);

      author.post("five");

      browser.awaitText("five");
      assertThat(browser.evaluate("posts.innerText")).contains("four", "three");
    }
  }

  @Test
  void eachTabReturnsToItsPageAndCanLogOut(RunningSite site, @TempDir Path profile)
      throws IOException, SQLException {
    User reader = site.signUp("wwwwwwwwwwwwwwww");
    User author = site.signUp("mmmmmmmmmmmmmmmm");
    reader.follow(author);
    String post = author.post("worth a comment");
    String logIn =
        "with (%s.document.querySelector('main form')) { elements.name.value = '"
            + reader.name()
            + "'; elements.password.value = 'a password'; requestSubmit() }";
    try (Chromium browser = new Chromium(profile)) {
      browser.open(site.url.resolve("/users/" + author.name() + "/followers"), reader.name());
      browser.inspect("followers");
      browser.open(site.url.resolve("/users/" + author.name()), reader.name());
      browser.inspect("long-name");
      browser.open(site.url.resolve(post), "Log in to like this post");
      browser.inspect("guest");
      browser.click("main a[href^=\"/login\"]");
      browser.awaitText("Password");
      browser.evaluate("void (window.first = open('/login?next=/search'))");
      browser.await(
          "first.location.pathname == '/login' && first.document.readyState == 'complete'");

      browser.evaluate(logIn.formatted("first"));
      browser.await(
          "first.location.pathname == '/search' && first.document.readyState == 'complete'");
      browser.evaluate(logIn.formatted("window"));
      browser.await("location.pathname == '" + post + "' && document.readyState == 'complete'");
      browser.awaitText("Log out");

      browser.evaluate("sessionStorage.token = document.querySelector('[name=csrf]').value");
      browser.open(site.url.resolve("/login"), "Password");
      browser.evaluate(logIn.formatted("window"));
      browser.awaitText("Popular");
      // The form is now as in a tab that was opened before the latest login.
      browser.evaluate("document.querySelector('[name=csrf]').value = sessionStorage.token");
      browser.click("[action=\"/logout\"] button");
      browser.awaitText("Sign up");
    }
  }

  /** Shows the two newest of an author's four posts to a new follower. */
  private static void openFeedOf(User author, Chromium browser, RunningSite site)
      throws SQLException {
    User reader = site.signUp("reader");
    reader.follow(author);
    eventually(() -> assertThat(reader.feed()).hasSize(4));
    browser.open(site.url.resolve("/login"), "Password");
    browser.type("name", reader.name());
    browser.type("password", "a password");
    browser.click("main button");
    browser.awaitText("Popular");
    browser.open(site.url.resolve("/?size=2"), "four");
  }

  private static void logOutInAnotherTab(Chromium browser) {
    browser.awaitText("Log out");
    browser.evaluate("void (window.other = open('/search'))");
    browser.await(
        "other.location.pathname == '/search' && other.document.readyState == 'complete'");
    browser.evaluate("other.document.querySelector('[action=\"/logout\"] button').click()");
    browser.awaitText("Sign up");
  }

  private static void enter(Chromium browser, RunningSite site, String form) throws IOException {
    browser.open(site.url.resolve(form), "Password");
    browser.type("name", "clicker");
    browser.type("password", "click click");
    browser.doubleClick("main button");
    browser.awaitText("Popular");
  }

  private static void readOlderPages(
      Chromium browser, RunningSite site, User author, List<String> posts) throws IOException {
    browser.open(site.url.resolve("/?size=2"), "four");
    browser.doubleClick(".like");
    browser.await("document.querySelector('.like').ariaPressed == 'true'");
    browser.evaluate("document.querySelector('.like').focus()");
    author.send(posts.get(3) + "/like");
    browser.await("document.querySelector('.like').innerText.trim() == '2'");
    assertThat(browser.evaluate("document.activeElement.matches('.like')")).isEqualTo("true");

    browser.doubleClick("#more a");
    browser.awaitText("two");
    browser.click("[title=Comments]");
    browser.await(
        "document.readyState == 'complete' && document.querySelector('#comment') != null");
    browser.type("text", "a reply");
    browser.doubleClick("#comment");
    browser.await("document.querySelector('#posts')?.innerText.includes('a reply') == true");
    assertThat(author.get(posts.get(3)).get("replies")).hasSize(1);
    browser.inspect("thread");
    browser.evaluate("history.back()");
    browser.await("location.search == '?size=2' && " + ARTICLES + " == 4");

    author.send(posts.get(0) + "/delete");
    browser.await(ARTICLES + " == 3");
  }

  private static void publishAndDelete(Chromium browser, RunningSite site) throws IOException {
    browser.open(site.url, "Popular");
    browser.type("text", "first");
    browser.evaluate(
        "compose.querySelector('button').click(); compose.requestSubmit(); "
            + TEXT
            + " += ' next'");
    browser.await(TEXT + " == 'next' && document.querySelectorAll('[data-confirm]').length == 1");
    browser.inspect("feed");

    browser.evaluate("window.confirm = () => !(window.wasAsked = true)");
    browser.click("[data-confirm] button");
    assertThat(browser.evaluate("wasAsked && !document.querySelector('[aria-busy]')"))
        .isEqualTo("true");
    browser.evaluate("window.confirm = () => true");
    browser.doubleClick("[data-confirm] button");
    browser.await("!window.wasAsked && document.readyState == 'complete'");
    assertThat(site.client.get("", "/users/clicker").join().get("posts")).isEmpty();
  }
}
