package io.ashlar.examples.microblog.feed;

import io.ashlar.examples.microblog.platform.Breakers;
import io.ashlar.examples.microblog.platform.PostId;
import io.ashlar.examples.microblog.platform.Startup;
import io.ashlar.examples.microblog.platform.Timeouts;
import io.ashlar.kv.Bucket;
import io.ashlar.kv.KvStore;
import io.ashlar.kv.SiblingBucket;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.breaker.CircuitBreaker;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * The timelines of all users, in a sibling bucket. Thread-safe.
 *
 * <p>A read-modify-write on a plain bucket would lose one of two concurrent pushes. Here a push
 * reads nothing and adds a sibling, and a reader takes the union of all siblings. One push in
 * {@value #COMPACT_EVERY} replaces the siblings that it has read with their union, which bounds a
 * timeline even if its user never returns.
 */
public final class Timelines {
  private static final int COMPACT_EVERY = 8;

  private final SiblingBucket<String, Timeline> bucket;
  private final CircuitBreaker breaker = Breakers.named("timelines");
  private final Timeouts timeouts;

  /**
   * An empty timeline whose floor is the newest post at the time when the store was created. Each
   * read merges it in, so older posts are pulled from the database, even if an earlier store was
   * lost.
   */
  private final Timeline beforeStore;

  /**
   * Opens the timelines of a store.
   *
   * @param newestId returns the highest id in the databases, or 0; is called for a new store
   */
  public Timelines(KvStore store, Timeouts timeouts, Callable<Long> newestId) {
    this.timeouts = timeouts;
    beforeStore =
        new Timeline(List.of(), Startup.await("the store", () -> floorOf(store, newestId)));
    bucket =
        Startup.await(
            "the store", () -> store.siblingBucket("timelines", String.class, Timeline.class));
  }

  private static long floorOf(KvStore store, Callable<Long> newestId) throws Exception {
    Bucket<String, Long> floors = store.bucket("floors", String.class, Long.class);
    Long floor = floors.get("timelines");
    if (floor == null) {
      floor = newestId.call();
      floors.put(
          "timelines",
          floor); // Several instances may race here. Any of their values is high enough.
    }
    return floor;
  }

  /** {@return the circuit breaker that guards the store calls made during a user's request} */
  public CircuitBreaker breaker() {
    return breaker;
  }

  Timeline read(String user) {
    return unionWith(whileUserWaits(() -> bucket.get(user)).values(), beforeStore);
  }

  /** Adds a post with a short time limit, for a user who waits. */
  void pushBriefly(String user, PostId post) {
    whileUserWaits(() -> bucket.merge(user, siblings -> unionWith(siblings, Timeline.of(post))));
  }

  private static Timeline unionWith(List<Timeline> siblings, Timeline posts) {
    return Timeline.union(Stream.concat(siblings.stream(), Stream.of(posts)).toList());
  }

  private <T> T whileUserWaits(Call<T, RuntimeException> call) {
    return breaker.call(() -> Deadline.after(timeouts.step()).call(call));
  }

  /** Adds posts to a timeline. The future completes when a majority of its replicas has them. */
  CompletableFuture<?> push(String user, Timeline posts) {
    if (posts.posts().size() == 1 && ThreadLocalRandom.current().nextInt(COMPACT_EVERY) != 0) {
      return bucket.putAsync(user, posts, bucket.emptyContext(user));
    }
    return bucket
        .getAsync(user)
        .thenCompose(
            read -> bucket.putAsync(user, unionWith(read.values(), posts), read.context()));
  }
}
