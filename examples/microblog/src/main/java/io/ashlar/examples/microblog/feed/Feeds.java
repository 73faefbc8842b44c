package io.ashlar.examples.microblog.feed;

import static java.util.Objects.requireNonNull;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.examples.microblog.platform.Caches;
import io.ashlar.examples.microblog.platform.PostId;
import io.ashlar.examples.microblog.social.Post;
import io.ashlar.examples.microblog.social.Posts;
import io.ashlar.examples.microblog.social.Viewer;
import io.ashlar.resilience.ResilienceException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads feeds, newest first. Thread-safe.
 *
 * <p>A page merges post ids from three sources: the viewer's timeline, the database for popular
 * authors whose posts are pulled, and the database for all authors where the page reaches back
 * further than the timeline. That limit is the timeline's <i>floor</i>. The page then gets the
 * posts from the cache. Unfollowed authors and deleted posts are filtered here, so that neither
 * needs a fan-out.
 */
public final class Feeds {
  /**
   * Bounds the work for a page whose posts cannot be read. Deleted posts do not reach this bound,
   * because the second round covers a whole timeline, and a pull omits them.
   */
  private static final int MAX_ROUNDS = 5;

  private static final Logger LOG = LoggerFactory.getLogger(Feeds.class);

  /** A query for pulled posts. All followers of the same pulled authors share its result. */
  private record Pull(PulledAuthors.Selection authors, long before, int count) {}

  @FunctionalInterface
  private interface Source<T> {
    T read() throws SQLException;
  }

  private final Timelines timelines;
  private final PulledAuthors pulled;
  private final Posts posts;
  private final Cache<Pull, List<PostId>> pulls;

  /** Creates the feeds. */
  public Feeds(Timelines timelines, PulledAuthors pulled, Posts posts) {
    this.timelines = timelines;
    this.pulled = pulled;
    this.posts = posts;
    pulls =
        Cache.builder()
            .name("pulls")
            .maximumWeight(200_000)
            .weigher(
                (Pull pull, List<PostId> found) -> 4 + pull.authors.names().size() + found.size())
            .expireAfterWrite(Caches.FRESH)
            .build((Pull pull) -> posts.newestOf(pull.authors.names(), pull.before, pull.count));
  }

  /** {@return the newest posts in a feed with ids below a bound} */
  public PostPage newest(Viewer viewer, long before, int size) {
    return new Reading(viewer).page(before, size);
  }

  /** The state of one request. */
  private final class Reading {
    private final Viewer viewer;
    private final Timeline timeline;
    private boolean isDegraded;

    Reading(Viewer viewer) {
      this.viewer = viewer;
      timeline = orElse(() -> timelines.read(viewer.name()), Timeline.UNKNOWN);
    }

    PostPage page(long before, int size) {
      List<Post> found = new ArrayList<>(size);
      long cursor = before;
      for (int round = 0; round < MAX_ROUNDS && found.size() < size; round++) {
        int wanted = round == 0 ? size : Timeline.CAPACITY;
        // Fetch one extra id to find out whether there is another page.
        List<PostId> ids = candidates(cursor, wanted + 1);
        for (PostId id : ids.subList(0, Math.min(wanted, ids.size()))) {
          if (found.size() == size) {
            return new PostPage(found, Long.toString(cursor), isDegraded);
          }
          orElse(() -> Optional.ofNullable(posts.find(id)), Optional.<Post>empty())
              .ifPresent(found::add);
          cursor = id.id();
        }
        if (ids.size() <= wanted) {
          return new PostPage(found, "", isDegraded);
        }
      }
      return new PostPage(found, Long.toString(cursor), isDegraded);
    }

    /**
     * Returns the newest ids below a bound. It returns fewer than requested only if there are no
     * more.
     */
    private List<PostId> candidates(long before, int count) {
      TreeSet<PostId> ids = new TreeSet<>(PostId.NEWEST_FIRST);
      for (PostId post : timeline.posts()) {
        if (post.id() < before && viewer.authors().contains(post.author())) {
          ids.add(post);
          if (ids.size() == count) {
            break;
          }
        }
      }
      if (ids.size() < count && timeline.floor() > 0) {
        List<String> all = List.copyOf(viewer.authors());
        ids.addAll(
            orElse(
                () -> posts.newestOf(all, Math.min(before, timeline.floor() + 1), count),
                List.of()));
      }
      // If the page is full already, only an author with a newer post can change it.
      PulledAuthors.Selection authors =
          pulled.among(viewer.authors(), ids.size() < count ? 0 : ids.last().id());
      if (!authors.names().isEmpty()) {
        ids.addAll(
            orElse(() -> requireNonNull(pulls.get(new Pull(authors, before, count))), List.of()));
      }
      return List.copyOf(ids);
    }

    /** Reads from a store. If that fails, marks the page as degraded and returns the fallback. */
    private <T> T orElse(Source<T> source, T fallback) {
      try {
        return source.read();
      } catch (SQLException | ResilienceException | CacheLoadException e) {
        LOG.debug("the feed of {} is degraded", viewer.name(), e);
        isDegraded = true;
        return fallback;
      }
    }
  }
}
