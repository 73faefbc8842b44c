package io.ashlar.examples.microblog;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.microblog.RunningSite.User;
import java.net.http.HttpResponse;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What a user has just done shows on every page, whether or not its event is handled yet. */
@ExtendWith(RunningSite.Shared.class)
@Tag("long")
class PagesAgreeTest {
  @AfterEach
  void startTheBroker(RunningSite site) {
    site.isBrokerUp = true;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void everyPageCountsTheOwnLikeOnce(boolean isBrokerUp, RunningSite site) throws SQLException {
    User author = site.signUp("author");
    User reader = site.signUp("reader");
    reader.follow(author);
    String word = "likeable" + isBrokerUp;
    String post = author.post(word);
    for (int i = 0; i < 3; i++) {
      site.signUp("fan").send(post + "/like");
    }
    List<String> pages =
        List.of("/", "/?order=ranked", "/users/" + author.name(), "/search?q=" + word, post);
    eventually(() -> assertThat(likesOn(pages, reader)).containsOnly("3 false"));

    site.isBrokerUp = isBrokerUp;
    for (int round = 0; round < 2; round++) {
      reader.send(post + "/like");
      assertThat(likesOn(pages, reader)).containsOnly("4 true");
      reader.send(post + "/unlike");
      assertThat(likesOn(pages, reader)).containsOnly("3 false");
    }

    site.isBrokerUp = true;
    reader.send(post + "/like");
    eventually(() -> assertThat(likesOn(List.of(post), author)).containsOnly("4 false"));
    site.isBrokerUp = isBrokerUp;
    reader.send(post + "/unlike");
    assertThat(likesOn(pages, reader)).containsOnly("3 false");
  }

  private static List<String> likesOn(List<String> pages, User viewer) {
    return pages.stream()
        .map(viewer::get)
        .map(page -> page.findPath("likes") + " " + page.findPath("liked"))
        .toList();
  }

  @Test
  void namesOfFollowersAgreeWithTheirNumber(RunningSite site) throws SQLException {
    User author = site.signUp("author");
    User stays = site.signUp("stays");
    User leaves = site.signUp("leaves");
    User joins = site.signUp("joins");
    stays.follow(author);
    leaves.follow(author);
    String profile = "/users/" + author.name();

    site.isBrokerUp = false;
    leaves.send(profile + "/unfollow");
    joins.send(profile + "/follow");

    assertThat(leaves.get(profile).get("followerCount").asInt()).isOne();
    assertThat(namesOn(leaves.get(profile))).containsExactly(stays.name());
    assertThat(joins.get(profile).get("followerCount").asInt()).isEqualTo(3);
    assertThat(namesOn(joins.get(profile)))
        .containsExactly(joins.name(), leaves.name(), stays.name());
  }

  @Test
  void profileLeadsToAllFollowers(RunningSite site) throws SQLException {
    User author = site.signUp("author");
    List<String> fans = new ArrayList<>();
    for (int i = 0; i < 13; i++) {
      User fan = site.signUp("fan");
      fan.follow(author);
      fans.add(fan.name());
    }
    String list = "/users/" + author.name() + "/followers";

    JsonNode first = author.get(list + "?size=10");
    JsonNode second = author.get(list + "?size=10&cursor=" + first.get("next").asString());

    assertThat(new Browser(site.url).get("/users/" + author.name()).body()).contains(list);
    assertThat(Stream.concat(namesOn(first).stream(), namesOn(second).stream()))
        .containsExactlyInAnyOrderElementsOf(fans);
    assertThat(second.get("next").asString()).isEmpty();
    assertThat(new Browser(site.url).get(list + "?cursor=%00").statusCode()).isEqualTo(400);
  }

  private static List<String> namesOn(JsonNode page) {
    return page.get("followers").findValuesAsString("name");
  }

  @Test
  void personIsFoundByAnyPartOfTheName(RunningSite site) throws SQLException {
    User grace = site.signUp("grace_hopper");

    assertThat(grace.get("/search?q=Hopp").get("people").findValuesAsString("name"))
        .containsExactly(grace.name());
  }

  @ParameterizedTest
  @CsvSource({
    "/search%3Fq%3Draft, /search?q=raft",
    "//other.example, /",
    "/%5Cother.example, /",
    "/%09/other.example, /",
    "https://other.example, /"
  })
  void loginReturnsOnlyToPagesOfTheSite(String next, String expected, RunningSite site)
      throws SQLException {
    String form = "name=" + site.signUp("reader").name() + "&password=a+password";

    HttpResponse<String> response = new Browser(site.url).submit("/login?next=" + next, form);

    assertThat(response.headers().firstValue("Location")).hasValue(expected);
  }
}
