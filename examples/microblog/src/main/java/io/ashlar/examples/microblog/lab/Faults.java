package io.ashlar.examples.microblog.lab;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Runs experiments, one at a time, because three replicas survive only one fault. Each ends by
 * itself, and waits for the recovery. Thread-safe.
 */
final class Faults {
  private static final int LOG_LINES = 30;

  /**
   * The experiment in progress.
   *
   * @param effects the state of each process that it disturbs at this moment
   */
  record Running(String experiment, Map<String, String> effects) {
    static final Running NONE = new Running("", Map.of());
  }

  private final Deployment deployment;
  private final Population population;
  private final Client client;
  private final Traffic traffic;
  private final Duration duration;
  private final AtomicReference<Running> running = new AtomicReference<>(Running.NONE);
  private final Deque<String> log = new ConcurrentLinkedDeque<>();

  Faults(
      Deployment deployment,
      Population population,
      Client client,
      Traffic traffic,
      Duration duration) {
    this.deployment = deployment;
    this.population = population;
    this.client = client;
    this.traffic = traffic;
    this.duration = duration;
  }

  /**
   * Reserves the system for an experiment, and returns the task that must run it and that returns
   * its report.
   *
   * @param target an instance or a database; empty for the leader, or for the first database
   */
  Callable<String> prepare(Experiment experiment, String target) {
    List<String> targets =
        experiment == Experiment.DATABASE ? Deployment.DATABASES : deployment.instances();
    if (!target.isEmpty() && !targets.contains(target)) {
      throw new IllegalArgumentException(target + " is none of " + targets);
    } else if (!running.compareAndSet(Running.NONE, new Running(experiment.id(), Map.of()))) {
      throw new IllegalStateException("another experiment is running");
    }
    return () -> {
      try {
        return note(measure(experiment, target));
      } catch (IOException | RuntimeException e) {
        note(experiment.id() + " failed: " + Console.explain(e));
        throw e;
      } finally {
        running.set(Running.NONE);
      }
    };
  }

  private String measure(Experiment experiment, String target) throws IOException {
    // The prompt can kill instances, too. A second fault could then destroy data.
    for (String instance : deployment.instances()) {
      if (!deployment.isAlive(instance)) {
        throw new IllegalStateException(instance + " is down; type start " + instance);
      }
    }
    deployment.awaitSettled();
    long start = System.nanoTime();
    Traffic.Totals before = traffic.totals();
    String outcome = perform(experiment, target);
    show(Map.of());
    deployment.awaitSettled();
    Traffic.Totals load = traffic.totals().since(before);
    return String.format(
        Locale.ROOT,
        "%s. Done after %.0f s; %d of %,d requests failed.",
        outcome,
        Waits.secondsSince(start),
        load.failed(),
        load.requests());
  }

  private String perform(Experiment experiment, String target) throws IOException {
    String leader = deployment.leader();
    String victim = target.isEmpty() ? leader : target;
    String named = victim.equals(leader) ? "the leader " + victim : victim;
    return switch (experiment) {
      case KILL -> {
        stop(victim);
        restart(victim);
        yield "Killed " + named + ", and " + deployment.leader() + " leads now";
      }
      case SUSPEND -> {
        deployment.suspend(victim);
        endure(Map.of(victim, "suspended"), () -> deployment.resume(victim));
        yield "Suspended " + named;
      }
      case CUT -> {
        String other = victim.equals(leader) ? (leader.equals("n1") ? "n2" : "n1") : leader;
        deployment.cut(victim, other);
        endure(Map.of(), () -> Stream.of(victim, other).forEach(deployment::unblock));
        yield "Cut the link between " + named + " and " + other;
      }
      case WIPE -> {
        stop(victim);
        deployment.wipe(victim);
        restart(victim);
        yield "Wiped the disk of " + named;
      }
      case ADD -> {
        String name = deployment.nextInstance();
        show(Map.of(name, "starting"));
        deployment.add(name);
        yield "Added " + name;
      }
      case DATABASE, BROKER -> {
        String server =
            experiment == Experiment.BROKER ? Deployment.KAFKA : target.isEmpty() ? "db1" : target;
        stop(server);
        restart(server);
        deployment.awaitDelivery();
        yield "Stopped " + server;
      }
      case CELEBRITY -> letCelebrityPost();
    };
  }

  private void stop(String process) {
    deployment.kill(process);
    endure(Map.of(process, "killed"), () -> {});
  }

  private void restart(String process) {
    show(Map.of(process, "starting"));
    deployment.restart(process);
  }

  private void endure(Map<String, String> effects, Runnable repair) {
    try {
      show(effects);
      Waits.sleep(duration);
    } finally {
      repair.run();
    }
  }

  private String letCelebrityPost() {
    String fan = population.tokenOf(population.lastFan());
    String star = population.tokenOf(Population.CELEBRITY);
    String key = UUID.randomUUID().toString();
    String text = String.format(Locale.ROOT, "Hello to all %,d of you! #fanout", population.fans());
    long start = System.nanoTime();
    JsonNode id =
        Client.insist(() -> client.post(star, "/posts", "text", text, "key", key)).path("id");
    Waits.until(
        "the last fan has the post",
        () -> Client.insist(() -> client.get(fan, "/")).findValues("id").contains(id));
    return String.format(
        Locale.ROOT,
        "The celebrity's post reached the last of %,d fans after %,.0f ms",
        population.fans(),
        1e3 * Waits.secondsSince(start));
  }

  private void show(Map<String, String> effects) {
    running.updateAndGet(old -> new Running(old.experiment, effects));
  }

  private String note(String line) {
    log.addFirst(line);
    if (log.size() > LOG_LINES) {
      log.removeLast();
    }
    return line;
  }

  Running running() {
    return requireNonNull(running.get());
  }

  /** Returns the reports of the latest experiments, newest first. */
  List<String> log() {
    return List.copyOf(log);
  }
}
