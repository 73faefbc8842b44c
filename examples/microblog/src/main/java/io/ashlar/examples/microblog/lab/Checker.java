package io.ashlar.examples.microblog.lab;

import io.ashlar.examples.launcher.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/**
 * Posts once a second, and reads the feeds of followers, all through the proxy. It retries each
 * post with the same idempotency key until the site acknowledges it. Thread-safe.
 *
 * <p>A <i>walk</i> reads one follower's feed page by page. Each covers the newest 100 posts, so a
 * post is checked repeatedly for about 100 seconds. That is also about the capacity of a timeline.
 * Older posts are pulled from the database, and {@link #audit} checks them.
 */
public final class Checker implements AutoCloseable {
  private static final int PAGE_SIZE = 50;
  private static final int RECENT_PAGES = 2;

  private final Client client;
  private final List<String> authors;
  private final List<String> readers;
  private final UnaryOperator<String> tokens;
  private final Ledger ledger;

  /** Makes the idempotency keys differ from those of an earlier run on the same data. */
  private final String runId = Long.toString(System.currentTimeMillis(), 36);

  private final AtomicInteger posts = new AtomicInteger();
  private final AtomicInteger walks = new AtomicInteger();
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);

  private volatile long lastPostNanos = System.nanoTime();
  private volatile long lastWalkNanos = System.nanoTime();

  /** Held while a post waits for its acknowledgement, and during an audit. */
  private final ReentrantLock posting = new ReentrantLock(true);

  /**
   * Creates a checker that does nothing yet.
   *
   * @param readers each follows all authors
   * @param tokens returns the token of a user
   * @param grace the time in which a post must reach all feeds
   */
  public Checker(
      Client client,
      List<String> authors,
      List<String> readers,
      UnaryOperator<String> tokens,
      Duration grace) {
    this.client = client;
    this.authors = authors;
    this.readers = readers;
    this.tokens = tokens;
    ledger = new Ledger(readers, grace);
  }

  /** Posts and reads in the background from now on. */
  public void start() {
    Future<?> unusedPosts =
        threads.scheduleWithFixedDelay(() -> ignoringOutage(this::post), 0, 1, TimeUnit.SECONDS);
    Future<?> unusedWalks =
        threads.scheduleWithFixedDelay(
            () -> ignoringOutage(this::readNextFeed), 0, 1, TimeUnit.SECONDS);
  }

  private static void ignoringOutage(Runnable step) {
    try {
      step.run();
    } catch (CompletionException siteIsDown) {
      // An unacknowledged post and an incomplete walk prove nothing.
    }
  }

  /** Posts as the next author, and waits for the acknowledgement. */
  public void post() {
    posting.lock();
    try {
      int number = posts.incrementAndGet();
      String key = runId + "-" + number;
      String token = tokens.apply(authors.get(number % authors.size()));
      JsonNode reply = Client.insist(() -> client.post(token, "/posts", "text", key, "key", key));
      ledger.acknowledge(new Ledger.Entry(reply.path("id").asLong(), key), System.nanoTime());
      lastPostNanos = System.nanoTime();
    } finally {
      posting.unlock();
    }
  }

  private void readNextFeed() {
    walk(readers.get(walks.incrementAndGet() % readers.size()), RECENT_PAGES)
        .ifPresent(ledger::judge);
  }

  private Optional<Ledger.Walk> walk(String reader, int maxPages) {
    long start = System.nanoTime();
    List<Ledger.Entry> entries = new ArrayList<>();
    String cursor = "";
    for (int pages = 0; pages == 0 || (pages < maxPages && !cursor.isEmpty()); pages++) {
      JsonNode page =
          client.get(tokens.apply(reader), "/?size=" + PAGE_SIZE + "&cursor=" + cursor).join();
      if (page.path("degraded").asBoolean()) {
        return Optional.empty();
      }
      page.path("posts")
          .forEach(post ->
              entries.add(
                  new Ledger.Entry(post.path("id").asLong(), post.path("text").asString())));
      cursor = page.path("next").asString();
    }
    lastWalkNanos = System.nanoTime();
    return Optional.of(new Ledger.Walk(reader, start, entries, cursor.isEmpty()));
  }

  /** Pauses the posts, and reads each feed to its end until every post has arrived or is lost. */
  public Ledger.Verdict audit() {
    posting.lock();
    try {
      readers.forEach(reader ->
          Waits.until("the whole feed of " + reader + " can be read", () -> isJudged(reader)));
      return ledger.verdict();
    } finally {
      posting.unlock();
    }
  }

  /**
   * Reads a whole feed once, and returns whether each of its posts has arrived or is known to be
   * lost.
   */
  private boolean isJudged(String reader) {
    try {
      if (walk(reader, Integer.MAX_VALUE).filter(walk -> ledger.judge(walk) == 0).isPresent()) {
        return true;
      }
    } catch (CompletionException siteIsDown) {
      // The next walk begins again.
    }
    Waits.sleep(Duration.ofMillis(250));
    return false;
  }

  /** Returns the age of the verdict, which grows while the checker cannot post or cannot read. */
  double ageSeconds() {
    return Math.max(Waits.secondsSince(lastPostNanos), Waits.secondsSince(lastWalkNanos));
  }

  /** {@return the counts so far} */
  public Ledger.Verdict verdict() {
    return ledger.verdict();
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
