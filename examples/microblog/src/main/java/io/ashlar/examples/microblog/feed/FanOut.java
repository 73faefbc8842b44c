package io.ashlar.examples.microblog.feed;

import io.ashlar.examples.microblog.platform.Broadcast;
import io.ashlar.examples.microblog.platform.Notice;
import io.ashlar.examples.microblog.platform.PostId;
import io.ashlar.examples.microblog.social.Graph;
import io.ashlar.examples.microblog.social.Posts;
import io.ashlar.resilience.ResilienceException;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers posts. If an author has fewer followers than the threshold, each post is pushed to their
 * timelines. Otherwise it is only recorded in {@link PulledAuthors}, and the followers pull it when
 * they read. Idempotent and thread-safe.
 */
public final class FanOut {
  /**
   * The number of concurrent writes. More would finish sooner, but would delay the reads of feeds.
   */
  private static final int FOLLOWERS_PER_BATCH = 250;

  private static final Logger LOG = LoggerFactory.getLogger(FanOut.class);

  private final Graph graph;
  private final Posts posts;
  private final Timelines timelines;
  private final PulledAuthors pulled;
  private final IntSupplier threshold;
  private final Broadcast notices;

  /**
   * Creates the fan-out.
   *
   * @param threshold an author's posts are pulled if the author has at least this many followers
   */
  public FanOut(
      Graph graph,
      Posts posts,
      Timelines timelines,
      PulledAuthors pulled,
      IntSupplier threshold,
      Broadcast notices) {
    this.graph = graph;
    this.posts = posts;
    this.timelines = timelines;
    this.pulled = pulled;
    this.threshold = threshold;
    this.notices = notices;
  }

  /**
   * Adds a new post to its author's timeline immediately. If that fails, the author sees the post
   * after the fan-out.
   */
  public void showToAuthor(PostId post) {
    try {
      timelines.pushBriefly(post.author(), post);
    } catch (ResilienceException e) {
      LOG.debug("{} waits for its fan-out", post, e);
    }
  }

  /** Makes a post visible to all followers of its author. */
  public void deliver(PostId post) throws SQLException {
    if (graph.followerCount(post.author()) >= threshold.getAsInt()) {
      pulled.add(post);
      return;
    }
    Timeline entry = Timeline.of(post);
    push(List.of(post.author()), entry);
    List<String> batch;
    String lastFollower = "";
    do {
      batch = graph.followers(post.author(), lastFollower, FOLLOWERS_PER_BATCH);
      push(batch, entry);
      lastFollower = batch.isEmpty() ? "" : batch.get(batch.size() - 1);
    } while (batch.size() == FOLLOWERS_PER_BATCH);
    notices.sendLater(Notice.of(Notice.Kind.DELIVERED, post));
  }

  /**
   * Copies the earlier posts of an author to a new follower. Call it after the follower's row has
   * committed: a concurrent post is then found by this method, by its own fan-out, or by both.
   */
  public void backfill(String follower, String author) throws SQLException {
    List<PostId> newest = posts.newestOf(List.of(author), Long.MAX_VALUE, Timeline.CAPACITY + 1);
    if (!newest.isEmpty()) {
      push(List.of(follower), Timeline.union(List.of(new Timeline(newest, 0))));
      notices.sendLater(Notice.of(Notice.Kind.VIEWER, follower));
    }
  }

  private void push(List<String> users, Timeline entry) {
    CompletableFuture.allOf(
            users.stream()
                .map(user -> timelines.push(user, entry))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }
}
