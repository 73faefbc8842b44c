package io.ashlar.examples.microblog.lab;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Waits;
import io.ashlar.examples.microblog.feed.Timeline;
import io.ashlar.examples.microblog.platform.PostId;
import io.ashlar.kv.SiblingBucket;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/**
 * Runs one experiment at a time, because three replicas survive the loss of only one. Each
 * experiment ends by itself, and waits for the recovery. Thread-safe.
 */
final class ExperimentRunner {
  private static final int LOG_LINES = 30;

  /** The experiment in progress, and a sentence about its current step. */
  record Running(String experiment, String step) {
    static final Running NONE = new Running("", "");
  }

  /** The result of an experiment, with its time in milliseconds since 1970. */
  record Report(String text, long time) {}

  private final Deployment deployment;
  private final Population population;
  private final Client client;
  private final Traffic traffic;
  private final Checker checker;
  private final Duration duration;
  private final Maintenance maintenance;
  private final OldData oldData;
  private final AtomicReference<Running> running = new AtomicReference<>(Running.NONE);
  private final Deque<Report> log = new ConcurrentLinkedDeque<>();

  ExperimentRunner(
      Deployment deployment,
      Population population,
      Client client,
      Traffic traffic,
      Checker checker,
      Duration duration) {
    this.deployment = deployment;
    this.population = population;
    this.client = client;
    this.traffic = traffic;
    this.checker = checker;
    this.duration = duration;
    maintenance = new Maintenance(deployment);
    // With 400 readers, each of the store's 64 partitions is likely to hold several timelines.
    oldData = new OldData(deployment::shards, deployment.store, deployment.timeouts, 12, 400);
  }

  /**
   * Reserves the system for an experiment, and returns a task that runs the experiment and returns
   * its report. The caller must run the task, which releases the reservation.
   *
   * @param target an instance or a database; empty for the leader, or for the first database
   */
  Supplier<String> prepare(Experiment experiment, String target) {
    List<String> targets =
        experiment == Experiment.DATABASE ? deployment.databases() : deployment.instances();
    if (!target.isEmpty() && !targets.contains(target)) {
      throw new IllegalArgumentException(target + " is none of " + targets);
    }
    return reserve(
        experiment,
        () ->
            switch (experiment) {
              case CHAOS -> chaos(pick(Experiment.OPERATIONS), pick(Experiment.FAULTS));
              case CELEBRITY -> measure(this::letCelebrityPost);
              case ADD, REMOVE, SHARD, MIGRATE, RESTART ->
                  measure(() -> {
                    prepareOperation(experiment);
                    return maintenance.run(experiment, () -> {});
                  });
              case KILL, SUSPEND, CUT, WIPE, DATABASE, BROKER ->
                  measure(() -> {
                    Fault fault = Fault.aim(deployment, experiment, target, "");
                    fault.strike().run();
                    waitAndRepair(fault, "");
                    return fault.report();
                  });
            });
  }

  /** Runs an operation and a fault at the same time. Throws if data is lost or duplicated. */
  String runPair(Experiment operation, Experiment fault) {
    return reserve(Experiment.CHAOS, () -> chaos(operation, fault)).get();
  }

  private static Experiment pick(List<Experiment> choices) {
    return choices.get(ThreadLocalRandom.current().nextInt(choices.size()));
  }

  private Supplier<String> reserve(Experiment experiment, Supplier<String> work) {
    if (!running.compareAndSet(
        Running.NONE, new Running(experiment.id(), "Waiting until the system has settled."))) {
      throw new IllegalStateException("another experiment is running");
    }
    return () -> {
      try {
        // The prompt or a shell can kill processes, too. A second fault could then destroy data.
        deployment.launcher.requireAlive(deployment.launcher.names());
        deployment.awaitSettled();
        return addToLog(work.get());
      } catch (RuntimeException e) {
        addToLog(experiment.id() + " failed: " + Console.explain(e));
        throw e;
      } finally {
        running.set(Running.NONE);
      }
    };
  }

  private void prepareOperation(Experiment operation) {
    show(operation.title + ": preparing.");
    maintenance.prepare(operation);
    deployment.awaitSettled();
    show(operation.title + ": in progress.");
  }

  private String chaos(Experiment operation, Experiment fault) {
    show("Writing the old data.");
    writeOldData();
    prepareOperation(operation);
    String report = measure(() -> overlap(operation, fault));
    show("Checking all feeds and the old data.");
    return operation.id() + " + " + fault.id() + ": " + report + " Checked " + audit() + ".";
  }

  /** The operation waits midway until the fault has struck, which guarantees that they overlap. */
  private String overlap(Experiment operation, Experiment kind) {
    boolean stopsNewest = operation == Experiment.REMOVE || operation == Experiment.RESTART;
    Fault fault = Fault.aim(deployment, kind, "", stopsNewest ? maintenance.newestInstance() : "");
    Executor newThread = task -> new Thread(task, "fault").start();
    CompletableFuture<Boolean> midway = new CompletableFuture<>();
    CompletableFuture<Void> struck = midway.thenRunAsync(fault.strike(), newThread);
    CompletableFuture<Void> repaired =
        struck.thenRunAsync(
            () -> waitAndRepair(fault, operation.title + ": in progress. "), newThread);
    try {
      String outcome =
          maintenance.run(
              operation,
              () -> {
                midway.complete(true);
                struck.join();
              });
      if (!midway.isDone()) {
        throw new IllegalStateException(operation.id() + " ended before the fault could strike");
      }
      return outcome + ". " + fault.report() + " meanwhile";
    } finally {
      if (midway.isDone()) {
        repaired.join();
      }
    }
  }

  private void waitAndRepair(Fault fault, String context) {
    try {
      show(context + fault.report() + ". The fault lasts " + duration.toSeconds() + " s.");
      Waits.sleep(duration);
    } finally {
      show(context + fault.report() + ". The fault is over, and the system recovers.");
      fault.repair().run();
    }
  }

  private String measure(Supplier<String> experiment) {
    long start = System.nanoTime();
    Traffic.Totals before = traffic.totals();
    String outcome = experiment.get();
    show(outcome + ". Waiting for the replicas and the queues to catch up.");
    deployment.awaitSettled();
    // Consumers need some seconds to reconnect, and a further fault would prolong the same outage.
    checker.audit();
    Traffic.Totals load = traffic.totals().since(before);
    return String.format(
        Locale.ROOT,
        "%s. Done after %.0f s; %d of %,d requests failed.",
        outcome,
        Waits.secondsSince(start),
        load.failed(),
        load.requests());
  }

  synchronized void writeOldData() {
    oldData.write(population, client, deployment.operationsOfLeader().status().pullThreshold());
  }

  /** Returns the verdict on new and old data, or throws if anything is lost or duplicated. */
  synchronized String audit() {
    Ledger.Verdict verdict = checker.audit();
    if (verdict.lost() + verdict.duplicated() > 0) {
      throw new IllegalStateException(verdict.toString());
    }
    return verdict + "; " + oldData.verify();
  }

  private String letCelebrityPost() {
    show("The celebrity posts, and the last fan waits for it.");
    List<String> fans = population.fans();
    String fan = population.tokenOf(fans.getLast());
    String star = population.tokenOf(Population.CELEBRITY);
    String key = UUID.randomUUID().toString();
    String text = String.format(Locale.ROOT, "Hello to all %,d of you! #fanout", fans.size());
    int followers =
        Client.insist(() -> client.get(star, "/users/" + Population.CELEBRITY))
            .path("followerCount")
            .asInt();
    boolean isPushed = followers < deployment.operationsOfLeader().status().pullThreshold();
    long start = System.nanoTime();
    JsonNode id =
        Client.insist(() -> client.post(star, "/posts", "text", text, "key", key)).path("id");
    if (isPushed) {
      // A feed that pulls an earlier post can show this one by chance, long before its push.
      followPush(new PostId(Population.CELEBRITY, id.asLong()), fans);
    }
    Waits.until(
        "the last fan has the post",
        () -> Client.insist(() -> client.get(fan, "/")).findValues("id").contains(id));
    return String.format(
        Locale.ROOT,
        "The celebrity's post was %s, and reached the last of %,d fans after %,.0f ms",
        isPushed ? "pushed" : "pulled",
        fans.size(),
        1e3 * Waits.secondsSince(start));
  }

  private void followPush(PostId post, List<String> fans) {
    Waits.until(
        "the push has reached the last fan",
        () -> {
          int reached = countReached(post, fans);
          show(
              String.format(
                  Locale.ROOT,
                  "The push has reached %,d of %,d fans. Events in the queue, including this one: %,d.",
                  reached,
                  fans.size(),
                  countQueued()));
          Waits.sleep(Duration.ofMillis(200));
          return reached == fans.size();
        });
  }

  /** The push reaches the fans in order, so a binary search finds out how far it is. */
  private int countReached(PostId post, List<String> fans) {
    SiblingBucket<String, Timeline> timelines =
        deployment.store.siblingBucket("timelines", String.class, Timeline.class);
    int low = 0;
    for (int high = fans.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (timelines.get(fans.get(middle)).values().stream()
          .anyMatch(each -> each.posts().contains(post))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private long countQueued() {
    String leader = deployment.leader();
    return deployment.databases().stream()
        .flatMap(shard -> deployment.ask(leader, instance -> instance.lag(shard)).stream())
        .mapToLong(lag -> lag.outbox() + Math.max(0, lag.broker()) + lag.retrying())
        .sum();
  }

  private void show(String step) {
    running.updateAndGet(old -> new Running(old.experiment, step));
  }

  private String addToLog(String line) {
    log.addFirst(new Report(line, System.currentTimeMillis()));
    if (log.size() > LOG_LINES) {
      log.removeLast();
    }
    return line;
  }

  Running running() {
    return requireNonNull(running.get());
  }

  /** Returns the reports of the latest experiments, newest first. */
  List<Report> log() {
    return List.copyOf(log);
  }
}
