package io.ashlar.examples.microblog;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.microblog.RunningSite.User;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/** The site as its users see it, through the proxy and the JSON API. */
@ExtendWith(RunningSite.Shared.class)
class MicroblogExampleTest {
  @Test
  void postReachesTheFeedsOfFollowersOnly(RunningSite site) throws SQLException {
    User ada = site.signUp("ada");
    User bob = site.signUp("bob");
    User eve = site.signUp("eve");
    bob.follow(ada);

    ada.post("Hello, Bob");

    assertThat(ada.feed()).as("an author reads her own write").containsExactly("Hello, Bob");
    eventually(() -> assertThat(bob.feed()).containsExactly("Hello, Bob"));
    assertThat(eve.feed()).isEmpty();
    assertThat(bob.get("/users/" + bob.name()).get("following").findValuesAsString("name"))
        .containsExactly(ada.name());
  }

  @Test
  void retryWithTheSameKeyPostsOnce(RunningSite site) throws SQLException {
    User ada = site.signUp("ada");

    JsonNode first = ada.send("/posts", "text", "once", "key", "k1");
    JsonNode retry = ada.send("/posts", "text", "once", "key", "k1");

    assertThat(retry).isEqualTo(first);
    assertThat(ada.feed()).containsExactly("once");
    assertThatThrownBy(() -> ada.send("/posts", "text", "other", "key", "k1"))
        .hasMessageContaining("409");

    ada.send("/users/" + ada.name() + "/posts/" + first.get("id").asString() + "/delete");
    ada.send("/posts", "text", "once", "key", "k1");
    assertThat(ada.feed()).as("a late retry does not revive a deleted post").isEmpty();
  }

  @Test
  void likesAndCommentsCountOnceHoweverOftenTheyAreSent(RunningSite site) throws SQLException {
    User bob = site.signUp("bob");
    String post = site.signUp("ada").post("Like me");

    for (int attempt = 0; attempt < 2; attempt++) {
      bob.send(post + "/like");
      bob.send(post + "/comments", "text", "Done", "key", "k1");
    }
    bob.send(post + "/comments", "text", "Again");

    JsonNode page = bob.get(post + "?size=1");
    assertThat(page.at("/post/liked").asBoolean()).isTrue();
    assertThat(page.at("/post/comments").asInt()).isEqualTo(2);
    assertThat(page.at("/replies/0/text").asString()).isEqualTo("Again");
    assertThat(
            bob.get(post + "?cursor=" + page.get("next").asString())
                .get("replies")
                .findValuesAsString("text"))
        .containsExactly("Done");
    assertThatThrownBy(() -> bob.send(post + "/comments", "text", "Other", "key", "k1"))
        .hasMessageContaining("409");
    eventually(() -> assertThat(bob.get(post).at("/post/likes").asInt()).isEqualTo(1));
    bob.send(post + "/unlike");
    eventually(() -> assertThat(bob.get(post).at("/post/likes").asInt()).isZero());
  }

  @Test
  void searchFindsWordsAndPeopleOnAllShards(RunningSite site) throws SQLException {
    List<User> authors =
        List.of(site.signUp("quokka"), site.signUp("quokka"), site.signUp("quokka"));
    authors.forEach(author -> author.post("A Wombat sleeps, says " + author.name() + " #zoo"));
    User reader = authors.get(0);
    reader.send(reader.post("A deleted wombat sleeps") + "/delete");

    assertThat(reader.readAll("/search?q=sleeps+wombat&size=2", () -> {}))
        .hasSize(3)
        .doesNotHaveDuplicates();
    assertThat(reader.get("/search?q=@Quok").get("people")).hasSize(3);
    assertThat(
            reader
                .get("/search?q=" + URLEncoder.encode("'; DROP TABLE posts; -- & |", UTF_8))
                .get("degraded")
                .asBoolean())
        .isFalse();
    reader.post("<Zebra> in KÖLN, 東京タワー🦓");
    for (String words : List.of("zebra", "köln", "東京", "🦓")) {
      assertThat(reader.get("/search?q=" + URLEncoder.encode(words, UTF_8)).get("posts"))
          .as(words)
          .hasSize(1);
    }
    assertThat(reader.get("/search?q=...").get("posts")).isEmpty();
    site.services.trends().refresh();
    eventually(() -> assertThat(site.services.trends().tags()).contains("zoo"));
  }

  @Test
  void openPageIsToldOfANewPost(RunningSite site) throws Exception {
    User ada = site.signUp("ada");
    User bob = site.signUp("bob");
    HttpRequest live =
        HttpRequest.newBuilder(site.url.resolve("/live"))
            .header("Accept", "text/event-stream")
            .header("Authorization", "Bearer " + bob.token())
            .build();
    try (Stream<String> stream =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .build()
            .send(live, HttpResponse.BodyHandlers.ofLines())
            .body()) {
      Iterator<String> lines = stream.iterator();
      assertThat(lines.next()).isEqualTo("event: feed");

      bob.follow(ada);
      ada.post("News");

      // Each event makes a browser read its feed. After some event, the post must be there.
      assertThat(
              CompletableFuture.runAsync(() -> {
                boolean hasArrived = false;
                while (!hasArrived) {
                  hasArrived = lines.next().startsWith("data: ") && bob.feed().contains("News");
                }
              }))
          .succeedsWithin(Duration.ofMinutes(2));

      bob.send("/logout");
      assertThat(CompletableFuture.runAsync(() -> lines.forEachRemaining(line -> {})))
          .as("the stream ends with its session")
          .succeedsWithin(Duration.ofMinutes(2));
    }
  }
}
