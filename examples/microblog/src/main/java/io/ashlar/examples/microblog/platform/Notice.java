package io.ashlar.examples.microblog.platform;

import io.ashlar.rpc.Idempotent;
import java.util.concurrent.CompletableFuture;

/**
 * A hint to other processes that a cached value is outdated, or that a feed has changed.
 *
 * @param key a name or a hash, depending on the kind
 * @param id the id of a post, or 0
 */
public record Notice(Kind kind, String key, long id) {
  /** Invalidates all cached values. It is sent to a process that has missed notices. */
  public static final Notice EVERYTHING = new Notice(Kind.EVERYTHING, "", 0);

  /** The subject of a notice. */
  public enum Kind {
    /** A post of the author {@code key} has reached all timelines. */
    DELIVERED,
    /** A post of the author {@code key} was deleted, or its counts have changed. */
    POST,
    /** The follows or likes of the user {@code key} have changed. */
    VIEWER,
    /** The session with the hash {@code key} has ended. */
    SESSION,
    /** The image with the hash {@code key} must be purged. */
    IMAGE,
    /** All cached values may be outdated. */
    EVERYTHING
  }

  /** The rpc service that receives notices. */
  public interface Receiver {
    /** Applies a notice. */
    @Idempotent
    CompletableFuture<Boolean> receive(Notice notice);
  }

  /** {@return a notice about a post} */
  public static Notice of(Kind kind, PostId post) {
    return new Notice(kind, post.author(), post.id());
  }

  /** {@return a notice without a post} */
  public static Notice of(Kind kind, String key) {
    return new Notice(kind, key, 0);
  }
}
