package io.ashlar.examples.microblog.feed;

import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.examples.microblog.social.Post;
import java.util.List;

/**
 * A page of posts, with the cursor of the next page.
 *
 * @param next the cursor of the next page; empty after the last one
 * @param isDegraded whether a store has failed, so that posts may be missing
 */
public record PostPage(List<Post> posts, String next, boolean isDegraded) {
  /** {@return the page of a query for {@code size + 1} posts, newest first} */
  public static PostPage of(List<Post> found, int size) {
    return found.size() <= size
        ? new PostPage(found, "", false)
        : new PostPage(found.subList(0, size), Long.toString(found.get(size - 1).id()), false);
  }

  /**
   * Returns the id in a cursor. A page has the posts below that id, so posts that arrive meanwhile
   * do not shift it, as they would shift an offset.
   *
   * @param cursor empty for the first page
   */
  public static long parse(String cursor) {
    try {
      return cursor.isEmpty() ? Long.MAX_VALUE : Long.parseLong(cursor);
    } catch (NumberFormatException e) {
      throw new RequestException(
          400, "The cursor is invalid. Pass the value of next, with the same order.");
    }
  }
}
