package io.ashlar.examples.microblog;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.microblog.RunningSite.User;
import io.ashlar.examples.microblog.feed.Timeline;
import io.ashlar.examples.microblog.lab.Checker;
import io.ashlar.examples.microblog.node.Operations;
import io.ashlar.examples.microblog.platform.Event;
import io.ashlar.examples.microblog.platform.PostId;
import io.ashlar.examples.microblog.platform.Sql;
import io.ashlar.examples.microblog.social.Draft;
import io.ashlar.kv.SiblingBucket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** In this site, an author with three followers is pulled. */
@ExtendWith(RunningSite.Shared.class)
@Tag("long")
class FeedTest {
  private static List<String> countdown(int from) {
    return IntStream.iterate(from, n -> n > 0, n -> n - 1).mapToObj(Integer::toString).toList();
  }

  @Test
  void pushedAndPulledPostsMergeWhateverTheThresholdWas(RunningSite site) throws SQLException {
    Operations operations = site.rpc.service(Operations.class);
    User reader = site.signUp("reader");
    List<User> authors = List.of(site.signUp("ada"), site.signUp("bob"));
    authors.forEach(reader::follow);
    int count = 0;

    try {
      for (int threshold : new int[] {Integer.MAX_VALUE, 0, Integer.MAX_VALUE, 0}) {
        operations.setPullThreshold(threshold);
        for (int i = 0; i < 3; i++) {
          authors.get(++count % 2).post(Integer.toString(count));
        }
        List<String> expected = countdown(count);
        eventually(() -> assertThat(reader.readAll("/?size=4", () -> {})).isEqualTo(expected));
      }
    } finally {
      operations.setPullThreshold(3);
    }

    Set<PostId> pushed = new HashSet<>();
    site.store
        .siblingBucket("timelines", String.class, Timeline.class)
        .get(reader.name())
        .values()
        .forEach(sibling -> pushed.addAll(sibling.posts()));
    assertThat(pushed).as("pulled posts are in no follower's timeline").hasSizeLessThan(count);
    eventually(() -> assertThat(operations.status().pullThreshold()).isEqualTo(3));
  }

  @Test
  void unfollowAndDeleteTakeEffectBeforeTheirResponse(RunningSite site) throws SQLException {
    User ada = site.signUp("ada");
    User bob = site.signUp("bob");
    ada.post("1");
    String second = ada.post("2");
    bob.follow(ada);
    eventually(() ->
        assertThat(bob.feed()).as("a follow brings the earlier posts").containsExactly("2", "1"));

    ada.send(second + "/delete");
    assertThat(bob.get("/?size=1").findValuesAsString("text")).containsExactly("1");
    assertThatThrownBy(() -> bob.get(second)).hasMessageContaining("404");
    assertThatThrownBy(() -> bob.send(second + "/comments", "text", "late"))
        .hasMessageContaining("404");

    bob.send("/users/" + ada.name() + "/unfollow");
    assertThat(bob.feed()).isEmpty();
    eventually(
        () -> assertThat(ada.get("/users/" + ada.name()).get("followerCount").asInt()).isZero());

    ada.post("3");
    bob.follow(ada);
    eventually(() -> assertThat(bob.feed()).containsExactly("3", "1"));
  }

  @Test
  void firstPageIsFullAfterManyDeletions(RunningSite site) throws SQLException {
    User ada = site.signUp("ada");
    List.of("1", "2", "3").forEach(ada::post);
    for (int n = 0; n < 21; n++) {
      ada.send(ada.post("a mistake") + "/delete");
    }

    assertThat(ada.get("/?size=2").findValuesAsString("text")).containsExactly("3", "2");
    assertThat(ada.readAll("/?size=2", () -> {})).containsExactly("3", "2", "1");
  }

  @Test
  void pagesNeitherRepeatNorSkipWhilePostsArriveAndGoBeyondTheTimeline(RunningSite site)
      throws SQLException {
    User ada = site.signUp("ada");
    User bob = site.signUp("bob");
    for (int n = 1; n <= 110; n++) {
      site.services.posts().create(ada.name(), new Draft(Integer.toString(n), "k" + n), "");
    }
    bob.follow(ada);
    eventually(() -> assertThat(bob.readAll("/?size=100", () -> {})).hasSize(110));

    assertThat(bob.readAll("/?size=33", () -> bob.post("new"))).isEqualTo(countdown(110));
  }

  @Test
  void rankedOrderShowsThePostWithReactionsFirst(RunningSite site) throws SQLException {
    User ada = site.signUp("ada");
    String first = ada.post("1");
    ada.post("2");
    ada.post("3");

    ada.send(first + "/comments", "text", "a reaction");

    assertThat(ada.readAll("/?order=ranked&size=2", () -> {})).containsExactly("1", "3", "2");
  }

  @Test
  void checkerReportsALostAndADuplicatedPost(RunningSite site) throws SQLException {
    User author = site.signUp("author");
    User reader = site.signUp("reader");
    reader.follow(author);
    Map<String, String> tokens =
        Map.of(author.name(), author.token(), reader.name(), reader.token());
    try (Checker checker =
        new Checker(
            site.client,
            List.of(author.name()),
            List.of(reader.name()),
            tokens::get,
            Duration.ZERO)) {
      checker.post();
      eventually(() -> assertThat(reader.feed()).hasSize(1));
      assertThat(checker.audit()).hasToString("acknowledged posts: 1, lost: 0, duplicated: 0");

      author.post(reader.feed().get(0));
      eventually(() -> assertThat(reader.feed()).hasSize(2));
      assertThat(checker.audit()).hasToString("acknowledged posts: 1, lost: 0, duplicated: 1");

      SiblingBucket<String, Timeline> timelines =
          site.store.siblingBucket("timelines", String.class, Timeline.class);
      eventually(() -> {
        timelines.delete(reader.name(), timelines.get(reader.name()).context());
        assertThat(checker.audit()).hasToString("acknowledged posts: 1, lost: 1, duplicated: 1");
      });
    }
  }

  @Test
  void viewerSeesTheOwnFollowAndLikeBeforeTheirEventsAreHandled(RunningSite site)
      throws SQLException {
    User ada = site.signUp("ada");
    User bob = site.signUp("bob");
    String path = ada.post("1");
    PostId post = idOf(ada, path);
    bob.follow(ada);
    List.of(ada, bob).forEach(user -> user.send(path + "/like"));
    eventually(() -> assertThat(site.services.posts().get(post).likes()).isEqualTo(2));

    // Takes the other ends of bob's edges back, as if their events were still in the queue.
    site.services.graph().mirror(new Event.Followed(bob.name(), ada.name(), false));
    site.services.graph().mirror(new Event.Liked(bob.name(), post, false));

    assertThat(bob.get("/users/" + ada.name()).get("followerCount").asInt()).isOne();
    assertThat(bob.get(path).at("/post/likes").asInt()).isEqualTo(2);
  }

  @Test
  void likeBeyondTheNewestThousandIsStillShown(RunningSite site) throws SQLException {
    User ada = site.signUp("ada");
    String path = ada.post("1");
    ada.send(path + "/like");
    for (int n = 1; n <= 1_000; n++) {
      PostId newer = new PostId(ada.name(), idOf(ada, path).id() + n);
      site.services.graph().set(new Event.Liked(ada.name(), newer, true));
    }

    assertThat(ada.get(path).at("/post/liked").asBoolean()).isTrue();
    assertThat(ada.get("/").at("/posts/0/liked").asBoolean()).isTrue();
    ada.send(path + "/unlike");
    assertThat(ada.get(path).at("/post/liked").asBoolean()).isFalse();
  }

  @Test
  void searchIgnoresAccentsAndVariationSelectorsAlsoInOlderPosts(RunningSite site)
      throws SQLException {
    User ada = site.signUp("ada");
    String text = "I \u2764\ufe0fLutetia, its Cr\u00eaperie and \u304c";
    long id = idOf(ada, ada.post(text)).id();
    String search = "/search?q=lutetia+creperie+%E3%81%8C";
    assertThat(ada.get(search).findValuesAsString("text")).containsExactly(text);
    assertThat(ada.get("/search?q=lutetia+%E3%81%8B").get("posts")).isEmpty();

    for (String url : site.databases) {
      try (Connection database = DriverManager.getConnection(url)) {
        new Sql(database).update("UPDATE posts SET words = '{cr\u00eaperie}' WHERE id = ?", id);
      }
    }
    site.services.posts().reindex();

    assertThat(ada.get(search).findValuesAsString("text")).containsExactly(text);
  }

  private static PostId idOf(User author, String path) {
    return new PostId(author.name(), Long.parseLong(path.substring(path.lastIndexOf('/') + 1)));
  }
}
