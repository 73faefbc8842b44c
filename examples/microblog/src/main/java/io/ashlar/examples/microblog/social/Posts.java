package io.ashlar.examples.microblog.social;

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
import io.ashlar.examples.microblog.platform.Sql;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.sql.SQLException;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Writes, reads and searches posts. All rows of a post are on its author's shard. Thread-safe. */
public final class Posts implements MeterBinder {
  private static final String SELECT = "SELECT " + Post.COLUMNS + " FROM posts ";

  private final Shards shards;
  private final Events events;
  private final Broadcast notices;
  private final LongSupplier ids;
  private final GuardedCache<PostId, Post> cache;

  /** Creates the posts, whose ids come from a Snowflake generator. */
  @SuppressWarnings("NullAway") // NullAway does not see that a loader may return null.
  public Posts(Shards shards, Events events, Broadcast notices, LongSupplier ids) {
    this.shards = shards;
    this.events = events;
    this.notices = notices;
    this.ids = ids;
    cache = Caches.of("posts", 50_000, this::load);
    notices.listen(this::onNotice);
  }

  /**
   * Commits a post together with its events. From then on, it will reach all followers.
   *
   * @param image the hash of a stored image, or empty
   * @return the new post, or that of an earlier request with the same key
   */
  public PostId create(String author, Draft draft, String image) throws SQLException {
    if (draft.text().isEmpty() && image.isEmpty()) {
      throw new RequestException(400, "A post needs a text or an image.");
    }
    PostId post = new PostId(author, ids.getAsLong());
    return shards.inTransaction(
        author,
        transaction -> {
          String insert =
              "INSERT INTO posts (author, id, request, body, image, words, listed) VALUES (?, ?, ?, ?, ?, ?, ?)"
                  + " ON CONFLICT (author, request) DO NOTHING";
          boolean isListed = !author.startsWith(Accounts.BOT);
          if (!transaction
              .sql()
              .update(
                  insert,
                  author,
                  post.id(),
                  draft.request(),
                  draft.text(),
                  image,
                  Words.of(draft.text()),
                  isListed)) {
            return findRetried(transaction.sql(), author, draft, image);
          }
          if (!image.isEmpty()) {
            events.publish(transaction, new Event.Uploaded(image));
          }
          events.publish(transaction, new Event.Posted(post));
          return post;
        });
  }

  /** Returns the post that has this idempotency key already, unless its content differs. */
  private static PostId findRetried(Sql sql, String author, Draft draft, String image)
      throws SQLException {
    Post post =
        sql.list(SELECT + "WHERE author = ? AND request = ?", Post::read, author, draft.request())
            .get(0);
    if (!post.isDeleted() && !(post.text().equals(draft.text()) && post.image().equals(image))) {
      throw Draft.keyInUse();
    }
    return post.key();
  }

  /** Deletes a post with its comments. Timelines keep its id, which readers skip. */
  public void delete(PostId post) throws SQLException {
    shards.inTransaction(
        post.author(),
        transaction -> {
          Sql sql = transaction.sql();
          Object[] key = {post.author(), post.id()};
          List<Post> found =
              sql.list(SELECT + "WHERE author = ? AND id = ? FOR UPDATE", Post::read, key);
          if (found.isEmpty()) {
            throw RequestException.notFound("post");
          }
          sql.update(
              "UPDATE posts SET deleted = true, listed = false, body = '', words = '{}', image = '' WHERE author = ? AND id = ?",
              key);
          sql.update("DELETE FROM comments WHERE author = ? AND post = ?", key);
          events.publish(transaction, new Event.Deleted(post, found.get(0).image()));
          return true;
        });
    notices.send(Notice.of(Notice.Kind.POST, post));
  }

  /** {@return a post from the cache, or null if it is deleted or has never existed} */
  public @Nullable Post find(PostId key) {
    Post post = cache.get(key);
    return post == null || post.isDeleted() ? null : post;
  }

  /** {@return a post that must exist} */
  public Post get(PostId key) {
    Post post = find(key);
    if (post == null) {
      throw RequestException.notFound("post");
    }
    return post;
  }

  private @Nullable Post load(PostId key) throws SQLException {
    List<Post> found =
        shards.query(SELECT + "WHERE author = ? AND id = ?", Post::read, key.author(), key.id());
    return found.isEmpty() ? null : found.get(0);
  }

  /** {@return the highest id of all posts, or 0; scans all shards} */
  public static long newestId(Shards shards) throws SQLException {
    return shards.query("SELECT max(id) FROM posts", row -> row.getLong(1)).get(0);
  }

  /** {@return the newest posts of some authors with ids below a bound} */
  public List<PostId> newestOf(List<String> authors, long before, int count) throws SQLException {
    return shards.query(
        "SELECT author, id FROM posts WHERE author = ANY(?) AND id < ? AND NOT deleted ORDER BY id DESC LIMIT ?",
        row -> new PostId(row.getString(1), row.getLong(2)),
        authors,
        before,
        count);
  }

  /** {@return the newest posts of one author with ids below a bound} */
  public List<Post> of(String author, long before, int count) throws SQLException {
    return shards.query(
        SELECT + "WHERE author = ? AND id < ? AND NOT deleted ORDER BY id DESC LIMIT ?",
        Post::read,
        author,
        before,
        count);
  }

  /**
   * {@return the newest posts that contain all given words} Without words, every post matches. This
   * queries all shards.
   */
  public List<Post> search(String words, long before, int count) throws SQLException {
    String newest = " id < ? AND listed ORDER BY id DESC LIMIT ?";
    if (words.isEmpty()) {
      return shards.query(SELECT + "WHERE" + newest, Post::read, before, count);
    }
    List<String> terms = Words.of(words);
    String matches = "WHERE words @> ? AND";
    return terms.isEmpty()
        ? List.of()
        : shards.query(SELECT + matches + newest, Post::read, terms, before, count);
  }

  /** Stores the terms of each post again that an earlier version has split differently. */
  public void reindex() throws SQLException {
    record Indexed(PostId post, String body, List<Object> terms) {}
    long before = Long.MAX_VALUE;
    while (true) {
      List<Indexed> batch =
          shards.query(
              "SELECT author, id, body, words FROM posts WHERE id < ? AND listed ORDER BY id DESC LIMIT 1000",
              row ->
                  new Indexed(
                      new PostId(row.getString(1), row.getLong(2)),
                      row.getString(3),
                      List.of((Object[]) row.getArray(4).getArray())),
              before);
      if (batch.isEmpty()) {
        return;
      }
      for (Indexed old : batch) {
        if (!Words.of(old.body).equals(old.terms)) {
          String update = "UPDATE posts SET words = ? WHERE author = ? AND id = ? AND listed";
          shards.inTransaction(
              old.post.author(),
              transaction ->
                  transaction
                      .sql()
                      .update(update, Words.of(old.body), old.post.author(), old.post.id()));
        }
        before = old.post.id();
      }
    }
  }

  /**
   * Returns whether a post shows an image.
   *
   * @param uploader the likely author, or null. This user's posts are searched first, so that the
   *     image stays available while another shard is down
   */
  public boolean shows(String image, @Nullable String uploader) throws SQLException {
    String query = "SELECT id FROM posts WHERE image = ? AND image <> ''";
    Shards.Work<Boolean> amongOwnPosts =
        transaction ->
            !transaction
                .sql()
                .list(query + " AND author = ? LIMIT 1", row -> true, image, transaction.user())
                .isEmpty();
    return (uploader != null && shards.inTransaction(uploader, amongOwnPosts))
        || !shards.query(query + " LIMIT 1", row -> true, image).isEmpty();
  }

  private void onNotice(Notice notice) {
    switch (notice.kind()) {
      case POST -> cache.invalidate(new PostId(notice.key(), notice.id()));
      case EVERYTHING -> cache.invalidateAll();
      default -> {}
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    new CacheMetrics(cache).bindTo(registry);
  }
}
