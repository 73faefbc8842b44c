package io.ashlar.examples.microblog.feed;

import io.ashlar.examples.microblog.platform.PostId;
import java.util.ArrayList;
import java.util.List;

/**
 * The newest posts that were pushed to one user. Timelines form a bounded grow-only set: their
 * union is commutative, associative and idempotent, so neither the order of pushes nor a repeated
 * push matters.
 *
 * @param posts newest first, all above the floor
 * @param floor posts with this id or a lower one may have been dropped, and must be pulled
 */
public record Timeline(List<PostId> posts, long floor) {
  static final int CAPACITY = 100;

  /** The fallback for a timeline that cannot be read: all posts must be pulled. */
  static final Timeline UNKNOWN = new Timeline(List.of(), Long.MAX_VALUE - 1);

  static Timeline of(PostId post) {
    return new Timeline(List.of(post), 0);
  }

  /** Returns the union of some timelines, without the oldest posts if they exceed the capacity. */
  static Timeline union(List<Timeline> siblings) {
    long floor = 0;
    List<PostId> all = new ArrayList<>();
    for (Timeline sibling : siblings) {
      floor = Math.max(floor, sibling.floor);
      all.addAll(sibling.posts);
    }
    all.sort(PostId.NEWEST_FIRST); // Nearly linear, because the parts are sorted.
    List<PostId> kept = new ArrayList<>(Math.min(all.size(), CAPACITY));
    long previous = -1;
    for (PostId post : all) {
      if (post.id() > floor && post.id() != previous) {
        if (kept.size() == CAPACITY) {
          return new Timeline(kept, post.id());
        }
        kept.add(post);
        previous = post.id();
      }
    }
    return new Timeline(kept, floor);
  }
}
