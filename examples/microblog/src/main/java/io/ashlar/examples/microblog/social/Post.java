package io.ashlar.examples.microblog.social;

import io.ashlar.examples.microblog.platform.PostId;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * A post. A deleted one keeps its row, without text and image, so that a late retry of its request
 * does not create it again.
 *
 * @param image a content hash, or empty
 */
public record Post(
    PostId key, String text, String image, boolean isDeleted, int likes, int comments) {
  static final String COLUMNS = "author, id, body, image, deleted, likes, comments";

  static Post read(ResultSet row) throws SQLException {
    return new Post(
        new PostId(row.getString(1), row.getLong(2)),
        row.getString(3),
        row.getString(4),
        row.getBoolean(5),
        row.getInt(6),
        row.getInt(7));
  }

  /** {@return a copy with another number of likes} */
  public Post withLikes(int count) {
    return new Post(key, text, image, isDeleted, count, comments);
  }

  /** {@return the Snowflake id} */
  public long id() {
    return key.id();
  }
}
