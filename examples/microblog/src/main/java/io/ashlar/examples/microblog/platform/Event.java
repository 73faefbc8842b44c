package io.ashlar.examples.microblog.platform;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/**
 * A change that has committed on one shard, and has consequences elsewhere. Events with the same
 * key are handled in order. A handler can run twice, so each is idempotent.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
@JsonSubTypes({
  @JsonSubTypes.Type(Event.Posted.class),
  @JsonSubTypes.Type(Event.Deleted.class),
  @JsonSubTypes.Type(Event.Followed.class),
  @JsonSubTypes.Type(Event.Liked.class),
  @JsonSubTypes.Type(Event.Uploaded.class)
})
public sealed interface Event {
  /** {@return the key of the message} */
  String key();

  /** A new post, for the timelines of the author's followers. */
  record Posted(PostId post) implements Event {
    @Override
    public String key() {
      return post.author();
    }
  }

  /** A deleted post, for the caches. Its image is empty if it had none. */
  record Deleted(PostId post, String image) implements Event {
    @Override
    public String key() {
      return post.author();
    }
  }

  /** A follow or an unfollow, to be applied on the followee's shard. */
  record Followed(String follower, String followee, boolean active) implements Event {
    @Override
    public String key() {
      return follower + " follows " + followee;
    }
  }

  /** A like or an unlike, to be applied on the author's shard. */
  record Liked(String liker, PostId post, boolean active) implements Event {
    @Override
    public String key() {
      return liker + " likes " + post.id();
    }
  }

  /** An image that needs its three sizes. */
  record Uploaded(String image) implements Event {
    @Override
    public String key() {
      return image;
    }
  }
}
