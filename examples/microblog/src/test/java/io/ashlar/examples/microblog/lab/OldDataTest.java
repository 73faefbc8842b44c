package io.ashlar.examples.microblog.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.microblog.RunningSite;
import io.ashlar.examples.microblog.feed.Timeline;
import io.ashlar.examples.microblog.platform.Shards;
import io.ashlar.examples.microblog.platform.Timeouts;
import io.ashlar.kv.SiblingBucket;
import java.sql.SQLException;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A checker counts only once it has found a planted loss of each kind. */
@ExtendWith(RunningSite.Shared.class)
@Tag("long")
class OldDataTest {
  private static final String AUTHOR = "bot-old-author-1";
  private static final String READER = "bot-old-reader-1";

  @Test
  void detectsAPlantedLossOfEachKind(RunningSite site) throws SQLException {
    try (Shards shards = new Shards(site.settings)) {
      SiblingBucket<String, Timeline> timelines =
          site.store.siblingBucket("timelines", String.class, Timeline.class);
      OldData old =
          new OldData(() -> shards, site.store, new Timeouts(site.settings.timeout()), 1, 1);
      old.write(new Population(() -> shards, site.store, 1), site.client, 3);
      assertThat(old.verify())
          .endsWith("2 accounts, 1 posts, 1 follows, 1 followers, 1 images, 1 timelines");

      run(
          shards,
          AUTHOR,
          "INSERT INTO posts SELECT author, id + 1, 'again', body, image, words, listed FROM posts WHERE author = ?");
      assertThatThrownBy(old::verify).hasMessageStartingWith("old posts: 0 lost, 1 duplicated");

      run(shards, READER, "DELETE FROM users WHERE name = ?");
      run(shards, AUTHOR, "DELETE FROM posts WHERE author = ?");
      run(shards, READER, "DELETE FROM following WHERE follower = ?");
      run(shards, AUTHOR, "DELETE FROM followers WHERE followee = ?");
      site.services.images().collect(Instant.MAX);
      timelines.delete(READER, timelines.get(READER).context());
      assertThatThrownBy(old::verify)
          .hasMessageContainingAll(
              "accounts: 1 lost",
              "posts: 1 lost",
              "follows: 1 lost",
              "followers: 1 lost",
              "images: 1 lost",
              "timelines: 1 lost");
    }
  }

  private static void run(Shards shards, String user, String sql) throws SQLException {
    shards.inTransaction(user, transaction -> transaction.sql().update(sql, user));
  }
}
