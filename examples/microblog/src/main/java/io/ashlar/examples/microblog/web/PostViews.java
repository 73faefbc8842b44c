package io.ashlar.examples.microblog.web;

import io.ashlar.examples.microblog.social.Graph;
import io.ashlar.examples.microblog.social.Post;
import io.ashlar.examples.microblog.social.Viewer;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Shows posts as one viewer must see them. Every page uses it, so all pages agree about the likes.
 */
final class PostViews {
  static final Viewer GUEST = new Viewer("", Set.of(), Set.of());

  private final Graph graph;
  private final TimeLimiter limiter;

  /** If the shards take longer than {@code wait}, a page shows the cached likes instead. */
  PostViews(Graph graph, Duration wait) {
    this.graph = graph;
    limiter = TimeLimiter.builder(wait).name("likes").build();
  }

  List<PostView> of(List<Post> posts, Viewer cached) {
    if (cached.equals(GUEST)) {
      return viewsOf(posts, cached);
    }
    try {
      return limiter.call(() -> {
        Viewer viewer = graph.withLikesOf(cached, posts);
        return viewsOf(graph.withLikeCounts(posts, viewer), viewer);
      });
    } catch (SQLException | ResilienceException shardIsDown) {
      return viewsOf(posts, cached);
    }
  }

  private static List<PostView> viewsOf(List<Post> posts, Viewer viewer) {
    return posts.stream().map(post -> PostView.of(post, viewer)).toList();
  }
}
