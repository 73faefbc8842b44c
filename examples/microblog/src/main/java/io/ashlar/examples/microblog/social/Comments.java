package io.ashlar.examples.microblog.social;

import io.ashlar.examples.microblog.platform.Broadcast;
import io.ashlar.examples.microblog.platform.Notice;
import io.ashlar.examples.microblog.platform.PostId;
import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.examples.microblog.platform.Shards;
import io.ashlar.examples.microblog.platform.Sql;
import java.sql.SQLException;
import java.util.List;
import java.util.function.LongSupplier;

/** The comments of posts, which are stored with their post. Thread-safe. */
public final class Comments {
  /** A comment with its Snowflake id. */
  public record Comment(long id, String commenter, String text) {}

  private final Shards shards;
  private final Broadcast notices;
  private final LongSupplier ids;

  /** Creates the comments, whose ids come from a Snowflake generator. */
  public Comments(Shards shards, Broadcast notices, LongSupplier ids) {
    this.shards = shards;
    this.notices = notices;
    this.ids = ids;
  }

  /** Adds a comment, unless an earlier request with the same key has done that. */
  public void add(PostId post, String commenter, Draft draft) throws SQLException {
    if (draft.text().isEmpty()) {
      throw new RequestException(400, "A comment needs a text.");
    }
    long id = ids.getAsLong();
    shards.inTransaction(
        post.author(), transaction -> insert(transaction.sql(), post, id, commenter, draft));
    notices.send(Notice.of(Notice.Kind.POST, post));
  }

  private static boolean insert(Sql sql, PostId post, long id, String commenter, Draft draft)
      throws SQLException {
    Object[] key = {post.author(), post.id()};
    if (sql.list(
            "SELECT 1 FROM posts WHERE author = ? AND id = ? AND NOT deleted FOR UPDATE",
            row -> true,
            key)
        .isEmpty()) {
      throw RequestException.notFound("post");
    }
    List<String> earlier =
        sql.list(
            "SELECT body FROM comments WHERE author = ? AND post = ? AND commenter = ? AND request = ?",
            row -> row.getString(1),
            post.author(),
            post.id(),
            commenter,
            draft.request());
    if (earlier.contains(draft.text())) {
      return false;
    } else if (!earlier.isEmpty()) {
      throw Draft.keyInUse();
    }
    sql.update(
        "INSERT INTO comments VALUES (?, ?, ?, ?, ?, ?)",
        post.author(),
        post.id(),
        id,
        commenter,
        draft.request(),
        draft.text());
    return sql.update("UPDATE posts SET comments = comments + 1 WHERE author = ? AND id = ?", key);
  }

  /** {@return the newest comments of a post with ids below a bound} */
  public List<Comment> of(PostId post, long before, int count) throws SQLException {
    return shards.query(
        "SELECT id, commenter, body FROM comments WHERE author = ? AND post = ? AND id < ? ORDER BY id DESC LIMIT ?",
        row -> new Comment(row.getLong(1), row.getString(2), row.getString(3)),
        post.author(),
        post.id(),
        before,
        count);
  }
}
