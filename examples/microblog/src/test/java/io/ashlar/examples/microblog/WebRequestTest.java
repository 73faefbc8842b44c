package io.ashlar.examples.microblog;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.microblog.RunningSite.User;
import java.net.Socket;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Sessions, forms and invalid or hostile requests, as a browser or a script sends them. */
@ExtendWith(RunningSite.Shared.class)
@Tag("long")
class WebRequestTest {
  @Test
  void sessionGetsANewSecretAtTheLoginAndEndsAtTheLogout(RunningSite site) {
    Browser browser = new Browser(site.url);
    assertThat(browser.get("/").body()).contains("Sign up", "The newest posts");
    String guest = browser.cookie();

    HttpResponse<String> signUp = browser.submit("/signup", "name=Mallory&password=correct+horse");
    String session = browser.cookie();

    assertThat(signUp.statusCode()).isEqualTo(303);
    assertThat(signUp.headers().firstValue("Set-Cookie").orElseThrow())
        .contains("HttpOnly", "SameSite=Lax");
    assertThat(session).isNotEqualTo(guest);
    assertThat(browser.get("/").body()).contains("What is new, mallory?");
    assertThat(browser.submit("/logout", "").statusCode()).isEqualTo(303);
    assertThatThrownBy(site.client.get(session, "/")::join).hasMessageContaining("401");
    assertThat(browser.submit("/signup", "name=mallory&password=another+one").body())
        .contains("is taken");
    assertThat(browser.submit("/login", "name=mallory&password=wrong+horse").statusCode())
        .isEqualTo(401);
    assertThat(browser.submit("/login", "name=mallory&password=correct+horse").statusCode())
        .isEqualTo(303);
    assertThat(
            site.client
                .post("", "/tokens", "name", "mallory", "password", "correct horse")
                .join()
                .has("token"))
        .isTrue();
  }

  @Test
  void secondSignUpLogsInAndEndsTheSessionThatItReplaces(RunningSite site) {
    Browser browser = new Browser(site.url);
    browser.submit("/signup", "name=twice&password=correct+horse");
    String first = browser.cookie();

    assertThat(browser.submit("/signup", "name=twice&password=correct+horse").statusCode())
        .isEqualTo(303);

    assertThatThrownBy(site.client.get(first, "/")::join).hasMessageContaining("401");
    assertThat(browser.get("/").body()).contains("What is new, twice?");
  }

  @Test
  void formsOfOtherSitesAreRejectedAndOutputIsEscaped(RunningSite site) throws SQLException {
    Browser browser = new Browser(site.url);
    User victim = site.signUp("victim");
    assertThat(
            browser.post("/login", "name=" + victim.name() + "&password=a+password").statusCode())
        .isEqualTo(403);
    browser.submit("/login", "name=" + victim.name() + "&password=a+password");
    String attack = "<script>alert(1)</script>\" onx=\" #tag @ada";
    String post = victim.post(attack);
    assertThat(
            browser
                .submit(post + "/comments", "text=" + URLEncoder.encode(attack, UTF_8))
                .statusCode())
        .isEqualTo(303);

    for (String path :
        List.of(
            "/posts",
            "/logout",
            post + "/delete",
            post + "/like",
            post + "/comments",
            "/users/ada/follow")) {
      assertThat(browser.post(path, "text=forged&csrf=0").statusCode()).as(path).isEqualTo(403);
    }
    for (String path :
        List.of(
            "/",
            "/?order=ranked",
            post,
            "/users/" + victim.name(),
            "/search?size=1&q=" + URLEncoder.encode(attack, UTF_8))) {
      HttpResponse<String> page = browser.get(path);
      assertThat(page.body())
          .as(path)
          .contains("&lt;script&gt;", "href=\"/users/ada\"")
          .doesNotContain("<script>alert", "\" onx");
      assertThat(page.headers().firstValue("Content-Security-Policy")).isPresent();
    }
  }

  @Test
  void mistakesGetTheirReason(RunningSite site) throws SQLException {
    User ada = site.signUp("ada");
    String foreign = site.signUp("bob").post("mine");
    Map<String, Runnable> mistakes = new LinkedHashMap<>();
    mistakes.put("limit is 280", () -> ada.post("x".repeat(281)));
    mistakes.put("needs a text or an image", () -> ada.post(" \n"));
    mistakes.put("comment needs a text", () -> ada.send(foreign + "/comments"));
    mistakes.put("control character", () -> ada.post("a\0b"));
    mistakes.put("needs a text", () -> ada.post(Character.toString(0x200b)));
    mistakes.put("not valid UTF-8", () -> ada.post(Character.toString(0xfffd)));
    mistakes.put("-F image=@FILE", () -> ada.send("/posts", "text", "a", "image", "cat.jpg"));
    mistakes.put("The field key", () -> ada.send("/posts", "text", "a", "key", "a b"));
    mistakes.put("Only its author", () -> ada.send(foreign + "/delete"));
    mistakes.put(
        "This post does not exist", () -> ada.send("/users/" + ada.name() + "/posts/1/delete"));
    mistakes.put("404", () -> ada.send("/users/ada/posts/99999999999999999999/like"));
    mistakes.put("This user does not exist", () -> ada.send("/users/nobody/follow"));
    mistakes.put("This user", () -> ada.get("/users/a%20b"));
    mistakes.put("This page does not exist", () -> ada.get("/no/such/page"));
    mistakes.put("always in your feed", () -> ada.send("/users/" + ada.name() + "/follow"));
    mistakes.put("cursor is invalid", () -> ada.get("/?cursor=x"));
    mistakes.put("from 1 to 100", () -> ada.get("/?size=0"));
    mistakes.put("newest or ranked", () -> ada.get("/?order=best"));
    mistakes.put("text/event-stream", () -> ada.get("/live"));
    mistakes.put(
        "3 to 20 letters", () -> ada.send("/accounts", "name", "bot-1", "password", "a password"));
    mistakes.put("at least 8", () -> ada.send("/accounts", "name", "carol", "password", "short"));
    mistakes.put(
        "This password is too long",
        () -> ada.send("/accounts", "name", "carol", "password", "ü".repeat(40)));

    mistakes.forEach((reason, request) ->
        assertThatThrownBy(request::run).as(reason).hasMessageContaining(reason));
    assertThat(ada.get(ada.post("😀".repeat(280))).at("/post/text").asString())
        .isEqualTo("😀".repeat(280));
    assertThat(new Browser(site.url).post("/tokens", "name=ada&password=100%sure").body())
        .contains("%25");
    assertThat(new Browser(site.url).get(ada.post("#ที่นี่")).body()).contains(">#ที่นี่</a>");
    assertThat(new Browser(site.url).post("/tokens", "application/json", "{}").statusCode())
        .isEqualTo(415);
    assertThat(
            new Browser(site.url)
                .post("/posts", "multipart/form-data; boundary=b", "--b\r\nnonsense")
                .statusCode())
        .isEqualTo(400);
  }

  @Test
  void urlIsOneLinkWhateverItContains(RunningSite site) throws SQLException {
    String post = site.signUp("ada").post("(https://example.org/@carl/a.#b). &#39; javascript:x");

    assertThat(new Browser(site.url).get(post).body())
        .contains("href=\"https://example.org/@carl/a.#b\"")
        .doesNotContain("/users/carl", "q=b\"", "q=39", "href=\"javascript");
  }

  @Test
  void equivalentFormsOfARequestAreEqual(RunningSite site) {
    Browser browser = new Browser(site.url);
    assertThat(browser.post("/accounts", "name=ines&password=ma%C3%B1ana123").statusCode())
        .isEqualTo(200);
    assertThat(browser.post("/tokens", "name=ines&password=man%CC%83ana123").statusCode())
        .isEqualTo(200);
    assertThat(browser.get("/users/ines", "Accept", "text/html, application/json;q=0.5").body())
        .contains("<html");
    assertThat(browser.get("/users/ines", "Accept", "text/html;q=0.1, application/json").body())
        .startsWith("{");
    assertThat(
            browser.get("/", "Accept", "application/json").headers().firstValue("WWW-Authenticate"))
        .hasValue("Bearer");
  }

  @Test
  void bodiesThatNeverArriveStopNoOtherUser(RunningSite site) throws Exception {
    User ada = site.signUp("ada");
    String head =
        "POST /logout HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 192.0.2.2\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: 999\r\n\r\nname=a";
    List<Socket> stalled = new ArrayList<>();
    try {
      for (int i = 0; i < 40; i++) {
        stalled.add(new Socket(site.direct.getHost(), site.direct.getPort()));
        stalled.get(i).getOutputStream().write(head.getBytes(UTF_8));
      }

      eventually(() ->
          assertThat(new Browser(site.direct).get("/metrics").body())
              .contains("route=\"POST /logout\",status=\"429\""));
      ada.post("still here");
      assertThat(ada.feed()).containsExactly("still here");
    } finally {
      for (Socket socket : stalled) {
        socket.close();
      }
    }
  }

  @Test
  void passwordsCannotBeGuessedQuickly(RunningSite site) {
    Browser attacker = new Browser(site.direct);
    HttpRequest.Builder guess =
        HttpRequest.newBuilder(site.direct.resolve("/tokens"))
            .headers(
                "X-Forwarded-For", "192.0.2.1", "Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString("name=nobody&password=guess"));

    eventually(
        () -> assertThat(attacker.send(guess).headers().firstValue("Retry-After")).isPresent());
  }
}
