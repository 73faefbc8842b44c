package io.ashlar.examples.microblog.social;

import static java.util.Objects.requireNonNull;

import io.ashlar.cache.CacheMetrics;
import io.ashlar.cache.protection.GuardedCache;
import io.ashlar.examples.microblog.platform.Broadcast;
import io.ashlar.examples.microblog.platform.Caches;
import io.ashlar.examples.microblog.platform.Event;
import io.ashlar.examples.microblog.platform.Events;
import io.ashlar.examples.microblog.platform.Notice;
import io.ashlar.examples.microblog.platform.PostId;
import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.examples.microblog.platform.Shards;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Follows and likes, each indexed in both directions. Thread-safe.
 *
 * <p>The two ends of an edge can be on different shards. A request writes the user's own end, which
 * is the source of truth, together with an event. The handler of that event writes the other end
 * and its counter. So no transaction spans shards, and no request waits for a popular row.
 */
public final class Graph implements MeterBinder {
  private static final int MAX_FOLLOWING = 2_000;
  private static final int MAX_LIKED = 1_000;

  private final Shards shards;
  private final Events events;
  private final Broadcast notices;
  private final GuardedCache<String, Viewer> viewers;

  /** Creates the graph on some shards. */
  public Graph(Shards shards, Events events, Broadcast notices) {
    this.shards = shards;
    this.events = events;
    this.notices = notices;
    viewers = Caches.of("viewers", 5_000, this::load);
    notices.listen(this::onNotice);
  }

  /** {@return the state of a user, from the cache} */
  public Viewer viewer(String user) {
    return requireNonNull(viewers.get(user));
  }

  private Viewer load(String user) throws SQLException {
    List<String> authors = following(user);
    authors.add(user);
    List<Long> liked =
        shards.query(
            "SELECT post FROM likes WHERE liker = ? ORDER BY post DESC LIMIT " + MAX_LIKED,
            row -> row.getLong(1),
            user);
    return new Viewer(user, Set.copyOf(authors), Set.copyOf(liked));
  }

  /** {@return the accounts that a user follows, sorted} */
  public List<String> following(String user) throws SQLException {
    return shards.query(
        "SELECT followee FROM following WHERE follower = ? ORDER BY followee",
        row -> row.getString(1),
        user);
  }

  /**
   * {@return up to {@code count} followers of a user in name order, starting after {@code after}}
   */
  public List<String> followers(String user, String after, int count) throws SQLException {
    return shards.query(
        "SELECT follower FROM followers WHERE followee = ? AND follower > ? ORDER BY follower LIMIT ?",
        row -> row.getString(1),
        user,
        after,
        count);
  }

  /** {@return the number of followers of a user, who must exist} */
  public int followerCount(String user) throws SQLException {
    return shards
        .query("SELECT followers FROM users WHERE name = ?", row -> row.getInt(1), user)
        .stream()
        .findFirst()
        .orElseThrow(() -> RequestException.notFound("user"));
  }

  /** {@return a viewer who also knows about likes of these posts that are too old for the cache} */
  public Viewer withLikesOf(Viewer viewer, List<Post> posts) throws SQLException {
    if (viewer.liked().size() < MAX_LIKED) {
      return viewer;
    }
    long oldestCached = Collections.min(viewer.liked());
    Set<Long> liked = new HashSet<>(viewer.liked());
    for (Post post : posts) {
      if (post.id() < oldestCached) {
        String query = "SELECT post FROM likes WHERE liker = ? AND post = ?";
        liked.addAll(shards.query(query, row -> row.getLong(1), viewer.name(), post.id()));
      }
    }
    return new Viewer(viewer.name(), viewer.authors(), liked);
  }

  /**
   * {@return the number of a user's followers, as a viewer must see it} The stored count may still
   * lack the viewer's own change, so that part of it comes from the viewer's end of the edge.
   */
  public int followerCount(String user, Viewer viewer) throws SQLException {
    String others =
        "SELECT followers - (SELECT count(*) FROM followers WHERE followee = name AND follower = ?) FROM users WHERE name = ?";
    List<Integer> found =
        shards.inTransaction(
            user,
            transaction ->
                transaction.sql().list(others, row -> row.getInt(1), viewer.name(), user));
    return found.stream().findFirst().orElseThrow(() -> RequestException.notFound("user"))
        + (viewer.follows(user) ? 1 : 0);
  }

  /** {@return a part of a user's followers, which includes a viewer's change in the same way} */
  public List<String> followers(String user, String after, int count, Viewer viewer)
      throws SQLException {
    String query =
        """
        SELECT follower FROM (
          SELECT follower FROM followers WHERE followee = ? AND follower <> ?
          UNION ALL SELECT ?::text WHERE ?) AS seen
        WHERE follower > ? ORDER BY follower LIMIT ?
        """;
    Object[] values = {user, viewer.name(), viewer.name(), viewer.follows(user), after, count};
    return shards.inTransaction(
        user, transaction -> transaction.sql().list(query, row -> row.getString(1), values));
  }

  /**
   * {@return some posts with like counts that include a viewer's change in the same way} It costs a
   * query on each shard where one of the posts has a like.
   */
  public List<Post> withLikeCounts(List<Post> posts, Viewer viewer) throws SQLException {
    Map<String, List<Post>> byShard = new HashMap<>();
    for (Post post : posts) {
      if (post.likes() > 0 || viewer.liked().contains(post.id())) {
        byShard
            .computeIfAbsent(shards.shardOf(post.key().author()), _ -> new ArrayList<>())
            .add(post);
      }
    }
    Map<Long, Integer> counts = new HashMap<>();
    for (List<Post> ofShard : byShard.values()) {
      for (Map.Entry<Long, Integer> others : countLikesOfOthers(ofShard, viewer.name())) {
        int own = viewer.liked().contains(others.getKey()) ? 1 : 0;
        counts.put(others.getKey(), others.getValue() + own);
      }
    }
    return posts.stream()
        .map(post -> post.withLikes(counts.getOrDefault(post.id(), post.likes())))
        .toList();
  }

  /** Reads each counter and the liker's own row at one moment. Omits a post that has just moved. */
  private List<Map.Entry<Long, Integer>> countLikesOfOthers(List<Post> ofOneShard, String liker)
      throws SQLException {
    String query =
        """
        SELECT id, likes - (SELECT count(*) FROM likers WHERE author = p.author AND post = p.id AND liker = ?)
        FROM posts p JOIN unnest(?::text[], ?::bigint[]) AS shown (author, id) USING (author, id)
        """;
    List<String> authors = ofOneShard.stream().map(post -> post.key().author()).toList();
    List<String> ids = ofOneShard.stream().map(post -> Long.toString(post.id())).toList();
    return shards.inTransaction(
        authors.getFirst(),
        transaction ->
            transaction
                .sql()
                .list(query, row -> Map.entry(row.getLong(1), row.getInt(2)), liker, authors, ids));
  }

  /** Follows or unfollows a user. Idempotent. */
  public void set(Event.Followed edge) throws SQLException {
    if (edge.follower().equals(edge.followee())) {
      throw new RequestException(400, "Your own posts are always in your feed.");
    } else if (edge.active()) {
      followerCount(edge.followee()); // Throws if there is no such user.
      if (viewer(edge.follower()).authors().size() > MAX_FOLLOWING) {
        throw new RequestException(400, "You can follow at most " + MAX_FOLLOWING + " accounts.");
      }
    }
    String change =
        edge.active()
            ? "INSERT INTO following VALUES (?, ?) ON CONFLICT DO NOTHING"
            : "DELETE FROM following WHERE follower = ? AND followee = ?";
    writeOwnEnd(edge, change, edge.follower(), edge.followee());
  }

  /** Likes or unlikes a post. Idempotent. */
  public void set(Event.Liked edge) throws SQLException {
    String change =
        edge.active()
            ? "INSERT INTO likes VALUES (?, ?) ON CONFLICT DO NOTHING"
            : "DELETE FROM likes WHERE liker = ? AND post = ?";
    writeOwnEnd(edge, change, edge.liker(), edge.post().id());
  }

  private void writeOwnEnd(Event event, String change, String user, Object target)
      throws SQLException {
    shards.inTransaction(
        user,
        transaction -> {
          if (transaction.sql().update(change, user, target)) {
            events.publish(transaction, event); // The lock on the row orders the events.
          }
          return true;
        });
    notices.send(Notice.of(Notice.Kind.VIEWER, user));
  }

  /** Writes the followee's end of an edge. Idempotent. */
  public void mirror(Event.Followed edge) throws SQLException {
    String change =
        edge.active()
            ? "INSERT INTO followers VALUES (?, ?) ON CONFLICT DO NOTHING"
            : "DELETE FROM followers WHERE followee = ? AND follower = ?";
    String count = "UPDATE users SET followers = followers + ? WHERE name = ?";
    shards.inTransaction(
        edge.followee(),
        transaction ->
            transaction.sql().update(change, edge.followee(), edge.follower())
                && transaction.sql().update(count, edge.active() ? 1 : -1, edge.followee()));
  }

  /** Writes the post's end of an edge. Idempotent. */
  public void mirror(Event.Liked edge) throws SQLException {
    PostId post = edge.post();
    String change =
        edge.active()
            ? "INSERT INTO likers VALUES (?, ?, ?) ON CONFLICT DO NOTHING"
            : "DELETE FROM likers WHERE author = ? AND post = ? AND liker = ?";
    String count = "UPDATE posts SET likes = likes + ? WHERE author = ? AND id = ?";
    shards.inTransaction(
        post.author(),
        transaction ->
            transaction.sql().update(change, post.author(), post.id(), edge.liker())
                && transaction
                    .sql()
                    .update(count, edge.active() ? 1 : -1, post.author(), post.id()));
    notices.sendLater(Notice.of(Notice.Kind.POST, post));
  }

  private void onNotice(Notice notice) {
    switch (notice.kind()) {
      case VIEWER -> viewers.invalidate(notice.key());
      case EVERYTHING -> viewers.invalidateAll();
      default -> {}
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    new CacheMetrics(viewers).bindTo(registry);
  }
}
