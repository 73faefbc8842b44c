package io.ashlar.examples.microblog.platform;

import io.ashlar.coordination.IdOptions;
import io.ashlar.coordination.SnowflakeId;
import java.time.Instant;
import java.util.Comparator;

/**
 * The address of a post.
 *
 * @param author the shard key
 * @param id a Snowflake id, which orders posts by time
 */
public record PostId(String author, long id) {
  /** The order of a feed. */
  public static final Comparator<PostId> NEWEST_FIRST = (a, b) -> Long.compare(b.id, a.id);

  /** {@return the time in the Snowflake id of a post or a comment} */
  public static Instant timeOf(long id) {
    return SnowflakeId.parse(id, IdOptions.ofDefaults().epoch()).time();
  }
}
