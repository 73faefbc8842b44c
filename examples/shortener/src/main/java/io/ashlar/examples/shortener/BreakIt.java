package io.ashlar.examples.shortener;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Load;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.launcher.Waits;
import io.ashlar.resilience.Deadline;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Kills an instance and adds a new one, while visitors create and follow links. */
final class BreakIt {
  /**
   * The counts of a run.
   *
   * @param failedCreations creations without a response, which the proxy must not retry
   * @param failedRedirects requests for an acknowledged link that did not lead to its target
   * @param retries reads that got a status of 5xx, and were repeated
   * @param lostLinks acknowledged links that the new instance cannot resolve at the end
   * @param countedClicks the clicks in the store; those that the victim had not stored are missing
   */
  record Result(
      int links,
      long failedCreations,
      long redirects,
      long failedRedirects,
      long retries,
      long lostLinks,
      long countedClicks) {}

  private record Link(String code, String target) {}

  private final Deployment deployment;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<Link> links = new CopyOnWriteArrayList<>();
  private final LongAdder failedCreations = new LongAdder();
  private final LongAdder redirects = new LongAdder();
  private final LongAdder failedRedirects = new LongAdder();
  private final LongAdder retries = new LongAdder();

  BreakIt(Deployment deployment) {
    this.deployment = deployment;
  }

  Result run(Launcher launcher, Settings settings, Consumer<String> progress) throws Exception {
    launcher.requireAlive(deployment.names());
    int steps = settings.number("REQUESTS", 1_000, 1_000_000);
    String victim = deployment.names().get(1);
    String newcomer;
    try (Load visitors = new Load(4, Duration.ofMillis(10), this::visit)) {
      visitors.awaitSteps(steps);
      progress.accept("kill -9 " + victim + ", after " + links.size() + " links");
      launcher.kill(victim);
      visitors.awaitSteps(steps);
      long start = System.nanoTime();
      newcomer = deployment.replace(victim);
      progress.accept("%s has joined after %.1f s".formatted(newcomer, Waits.secondsSince(start)));
      visitors.awaitSteps(steps);
    }
    // The new instance has few links in its cache, so most come from the store.
    long lost = 0;
    for (Link link : links) {
      lost += leadsToTarget("HEAD", deployment.urlOf(newcomer), link) ? 0 : 1;
    }
    Waits.sleep(settings.seconds("CLICK_SECONDS", 2).multipliedBy(2));
    long clicks = 0;
    for (Link link : links) {
      clicks += clicksOf(link.code);
    }
    return new Result(
        links.size(),
        failedCreations.sum(),
        redirects.sum(),
        failedRedirects.sum(),
        retries.sum(),
        lost,
        clicks);
  }

  private void visit() throws IOException, InterruptedException {
    RandomGenerator random = ThreadLocalRandom.current();
    if (links.isEmpty() || random.nextInt(10) == 0) {
      String target = "https://example.org/articles/" + random.nextLong(Long.MAX_VALUE);
      HttpResponse<String> response = send("POST", deployment.url() + "/links", target);
      if (response.statusCode() == 201) {
        links.add(new Link(response.body().strip().replaceFirst(".*/", ""), target));
      } else {
        failedCreations.increment();
      }
    } else {
      Link link = links.get(random.nextInt(links.size()));
      (leadsToTarget("GET", deployment.url(), link) ? redirects : failedRedirects).increment();
    }
  }

  private boolean leadsToTarget(String method, String server, Link link)
      throws IOException, InterruptedException {
    HttpResponse<String> response = read(method, server + "/" + link.code);
    return response.statusCode() == 302
        && response.headers().allValues("Location").equals(List.of(link.target));
  }

  long clicksOf(String code) throws IOException, InterruptedException {
    return Long.parseLong(read("GET", deployment.url() + "/" + code + "/clicks").body().strip());
  }

  /** Retries for up to a minute while the service is unavailable. */
  HttpResponse<String> read(String method, String url) throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(Duration.ofMinutes(1));
    HttpResponse<String> response = send(method, url, "");
    while (response.statusCode() >= 500 && !deadline.hasPassed()) {
      retries.increment();
      Waits.sleep(Duration.ofMillis(200));
      response = send(method, url, "");
    }
    return response;
  }

  HttpResponse<String> send(String method, String url, String body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .timeout(Duration.ofMinutes(2))
            .build();
    return http.send(request, HttpResponse.BodyHandlers.ofString());
  }
}
