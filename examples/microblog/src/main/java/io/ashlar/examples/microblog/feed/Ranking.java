package io.ashlar.examples.microblog.feed;

import io.ashlar.examples.microblog.platform.PostId;
import io.ashlar.examples.microblog.social.Post;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads a feed with the most popular posts first.
 *
 * <p>The feed is cut into windows of {@value #PAGES} pages, and each window is ranked by itself.
 * Scores change between two requests, so an offset would repeat or skip posts. Instead, the cursor
 * names the window and the posts that were shown.
 */
public final class Ranking {
  private static final int PAGES = 3;
  private static final double MILLIS_PER_HOUR = 3.6e6;

  /** A feed in chronological order. */
  @FunctionalInterface
  public interface Source {
    /** Returns the newest posts with ids below a bound. */
    PostPage newest(long before, int size);
  }

  private Ranking() {}

  /** {@return a page; the cursor is empty for the first one} */
  public static PostPage page(Source source, String cursor, int size, Instant now) {
    List<Long> numbers = Stream.of(cursor.split("\\.", -1)).map(PostPage::parse).toList();
    Set<Long> shown = new LinkedHashSet<>(numbers.subList(1, numbers.size()));
    long before = numbers.get(0);
    // A smaller page than before must not shrink the window below the posts that were shown.
    PostPage window =
        source.newest(before, Math.min(Math.max(PAGES * size, shown.size() + 1), 1_000));
    List<Post> remaining =
        window.posts().stream()
            .filter(post -> !shown.contains(post.id()))
            .sorted(Comparator.comparingDouble((Post post) -> score(post, now)).reversed())
            .toList();
    List<Post> page = remaining.subList(0, Math.min(size, remaining.size()));
    page.forEach(post -> shown.add(post.id()));

    if (remaining.size() <= size && window.next().isEmpty()) {
      return new PostPage(page, "", window.isDegraded());
    }
    long bound =
        remaining.size() > size ? window.posts().get(0).id() + 1 : PostPage.parse(window.next());
    String next =
        Stream.concat(Stream.of(bound), shown.stream().filter(id -> id < bound))
            .map(String::valueOf)
            .collect(Collectors.joining("."));
    return new PostPage(page, next, window.isDegraded());
  }

  /** Returns a score that grows with likes and comments and decays with age, as on Hacker News. */
  private static double score(Post post, Instant now) {
    double hours =
        Math.max(0, Duration.between(PostId.timeOf(post.id()), now).toMillis() / MILLIS_PER_HOUR);
    return (1 + post.likes() + 2.0 * post.comments()) / Math.pow(hours + 2, 1.5);
  }
}
