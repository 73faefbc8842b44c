package io.ashlar.testkit.simulation;

import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Samples the nodes, duration and amount of each fault in a {@link Swarm}. */
final class FaultSampler {
  /** A crash hits one of the next 1, 2, 4, ... or 64 disk operations, which makes seven ranges. */
  private static final int OPERATION_RANGES = 7;

  /**
   * On average, a fault lasts a quarter of the interval between faults of its kind, so that the
   * system has time to make progress in between.
   */
  private static final int INTERVAL_TO_DURATION_RATIO = 4;

  private final FaultBudget budget;
  private final List<String> nodes;
  private final List<String> links;
  private final List<String> roles;

  /**
   * Creates a sampler.
   *
   * @param budget limits the amounts
   * @param nodes the nodes that may be struck
   * @param links the nodes whose links may be struck
   * @param roles the roles that half of the faults target
   */
  FaultSampler(FaultBudget budget, List<String> nodes, List<String> links, List<String> roles) {
    this.budget = budget;
    this.nodes = nodes;
    this.links = links;
    this.roles = roles;
  }

  /** Samples a fault; null if there are too few nodes for its kind. */
  @Nullable PlannedFault draw(FaultKind kind, long time, long mean, SeededRandom random) {
    List<String> affected = sampleTargets(kind, random);
    if (affected.isEmpty()) {
      return null;
    }
    return new PlannedFault(
        kind,
        Duration.ofNanos(time),
        Duration.ofNanos(length(kind, mean, random)),
        affected,
        amount(kind, random));
  }

  private List<String> sampleTargets(FaultKind kind, SeededRandom random) {
    if (kind == FaultKind.BLACKOUT) {
      return shuffled(nodes, random);
    } else if (!roles.isEmpty() && random.nextBoolean()) {
      return sampleRoleTargets(kind, random);
    } else if (kind == FaultKind.PARTITION) {
      List<String> shuffled = shuffled(links, random);
      return links.size() < 2
          ? List.of()
          : shuffled.subList(0, 1 + random.nextInt(links.size() - 1));
    } else if (kind.isOfLink()) {
      return sampleLinkEnds(random);
    }
    return nodes.isEmpty() ? List.of() : shuffled(nodes, random).subList(0, 1);
  }

  private List<String> sampleRoleTargets(FaultKind kind, SeededRandom random) {
    String role = roles.get(random.nextInt(roles.size()));
    if (!kind.isOfLink()) {
      return List.of(role);
    }
    List<String> others = shuffled(links, random);
    if (kind == FaultKind.PARTITION) {
      // Put other nodes on the role's side, so that clients can reach an isolated leader and send
      // it requests that it cannot complete.
      List<String> side = new ArrayList<>(others.subList(0, random.nextInt(others.size())));
      side.addFirst(role);
      return List.copyOf(side);
    }
    String other = others.get(0);
    return random.nextBoolean() ? List.of(role, other) : List.of(other, role);
  }

  /** Samples a link with a target at one end: clients do not talk to each other. */
  private List<String> sampleLinkEnds(SeededRandom random) {
    List<String> targets = new ArrayList<>(nodes);
    targets.retainAll(links);
    if (targets.isEmpty() || links.size() < 2) {
      return List.of();
    }
    String target = shuffled(targets, random).get(0);
    List<String> others = new ArrayList<>(links);
    others.remove(target);
    String other = shuffled(others, random).get(0);
    return random.nextBoolean() ? List.of(target, other) : List.of(other, target);
  }

  private long length(FaultKind kind, long mean, SeededRandom random) {
    return switch (kind) {
      case CONNECTION_RESET, HALF_OPEN, CLOCK_JUMP, CORRUPTION -> 0;
      case CLOCK_SUSPEND -> {
        long longest = budget.maxClockSuspension().toNanos();
        // If the budget allows no suspension, any duration will do: the fault will be rejected.
        yield 1 + (longest == 0 ? mean : random.nextLong(longest));
      }
      default -> 1 + (long) (mean * random.nextExponential() / INTERVAL_TO_DURATION_RATIO);
    };
  }

  private long amount(FaultKind kind, SeededRandom random) {
    return switch (kind) {
      case SLOW_LINK -> 2 + random.nextInt(99);
      case CLOCK_DRIFT -> sampleSigned(budget.maxDriftPpm(), random);
      case CLOCK_JUMP -> sampleSigned(budget.maxClockJump().toNanos(), random);
      case KILL_AT_OPERATION, POWER_LOSS_AT_OPERATION, BLACKOUT ->
          1 + random.nextInt(1 << random.nextInt(OPERATION_RANGES));
      default -> 0;
    };
  }

  private static long sampleSigned(long limit, SeededRandom random) {
    return random.nextLong(2 * limit + 1) - limit;
  }

  /** A Fisher-Yates shuffle, because {@code Collections.shuffle} may differ between JDKs. */
  private static List<String> shuffled(List<String> names, SeededRandom random) {
    List<String> shuffled = new ArrayList<>(names);
    for (int i = shuffled.size() - 1; i > 0; i--) {
      Collections.swap(shuffled, i, random.nextInt(i + 1));
    }
    return shuffled;
  }
}
