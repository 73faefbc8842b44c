package io.ashlar.examples.microblog.lab;

import io.ashlar.examples.launcher.Console;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * The steady load: an open loop through the proxy, without retries of its own. A request succeeds
 * if its response has the status 200, is not degraded, and arrives within the client's time limit.
 * Thread-safe.
 */
final class Traffic implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Traffic.class);
  private static final int HISTORY_SECONDS = 90;
  private static final int P99_SECONDS = 5;

  /** The requests that ended within one second, and the p99 of the last five seconds. */
  record Second(int requests, int failed, double p99) {}

  /** The requests that have ended. */
  record Totals(long requests, long failed) {
    Totals since(Totals earlier) {
      return new Totals(requests - earlier.requests, failed - earlier.failed);
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%,d of %,d requests failed, %.3f %% succeeded",
          failed,
          requests,
          100 - 100.0 * failed / Math.max(1, requests));
    }
  }

  private final Client client;
  private final Population population;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  /** Confined to the timer. */
  private final Random random = new Random(1);

  /** The path of the post that gets the next like, or empty. */
  private volatile String popular = "";

  // Guarded by this.
  private final Deque<List<Double>> latencies = new ArrayDeque<>(List.of(new ArrayList<>()));
  private final Deque<Second> history = new ArrayDeque<>();
  private Totals totals = new Totals(0, 0);
  private Totals lastSecond = totals;

  Traffic(Client client, Population population) {
    this.client = client;
    this.population = population;
  }

  void start(int perSecond) {
    Stream.concat(Population.BOTS.stream(), Population.PEOPLE.stream())
        .forEach(population::tokenOf);
    long period = TimeUnit.SECONDS.toNanos(1) / perSecond;
    AtomicLong due = new AtomicLong(System.nanoTime());
    Future<?> unusedLoad =
        timer.scheduleAtFixedRate(
            () -> send(due.getAndAdd(period)), 0, period, TimeUnit.NANOSECONDS);
    Future<?> unusedClock = timer.scheduleAtFixedRate(this::endSecond, 1, 1, TimeUnit.SECONDS);
  }

  private void send(long due) {
    Future<?> _ =
        request()
            .whenComplete((page, failure) -> {
              boolean isSuccess = failure == null && !page.path("degraded").asBoolean();
              if (!isSuccess) {
                LOG.info(
                    "a request of the load failed: {}",
                    failure == null ? "degraded" : Console.explain(failure));
              }
              record((System.nanoTime() - due) / 1e6, isSuccess);
            });
  }

  /** Of 200 requests, 10 post, 10 like, 10 read a profile, 4 search, and the others read a feed. */
  private CompletableFuture<JsonNode> request() {
    String token = population.tokenOf(pick(Population.BOTS));
    int kind = random.nextInt(200);
    if (kind < 10) {
      String author = kind == 0 ? population.tokenOf(pick(Population.PEOPLE)) : token;
      return client.post(author, "/posts", "text", pick(Population.SAYINGS));
    } else if (kind < 20 && !popular.isEmpty()) {
      return client.post(token, popular + "/like");
    } else if (kind < 30) {
      return client.get(token, "/users/" + pick(Population.PEOPLE)).thenApply(this::choosePopular);
    } else if (kind < 34) {
      return client.get(token, "/search?q=raft");
    }
    return client.get(token, kind < 50 ? "/?order=ranked" : "/");
  }

  private JsonNode choosePopular(JsonNode profile) {
    JsonNode post = profile.path("posts").path(0);
    // Choose only generated posts. A visitor could delete any other post at any time.
    if (Population.SAYINGS.contains(post.path("text").asString())) {
      popular = "/users/" + post.path("author").asString() + "/posts/" + post.path("id").asString();
    }
    return profile;
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private synchronized void record(double millis, boolean isSuccess) {
    latencies.getLast().add(millis);
    totals = new Totals(totals.requests + 1, totals.failed + (isSuccess ? 0 : 1));
  }

  private synchronized void endSecond() {
    List<Double> sorted = latencies.stream().flatMap(List::stream).sorted().toList();
    double p99 = sorted.isEmpty() ? 0 : sorted.get((int) Math.ceil(0.99 * sorted.size()) - 1);
    Totals second = totals.since(lastSecond);
    lastSecond = totals;
    history.add(new Second((int) second.requests, (int) second.failed, p99));
    latencies.add(new ArrayList<>());
    if (history.size() > HISTORY_SECONDS) {
      history.remove();
    }
    if (latencies.size() > P99_SECONDS) {
      latencies.remove();
    }
  }

  synchronized Totals totals() {
    return totals;
  }

  synchronized List<Second> history() {
    return List.copyOf(history);
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
