package io.ashlar.examples.microblog.lab;

import io.ashlar.examples.launcher.Launcher;
import java.util.List;
import java.util.stream.Stream;

/**
 * A fault with its victim.
 *
 * @param report a sentence in the past tense, without a period
 * @param strike returns when the fault is in effect
 * @param repair ends the fault, and waits until the victim runs
 */
record Fault(String report, Runnable strike, Runnable repair) {
  /**
   * Chooses the victim of a fault, without injecting the fault yet.
   *
   * @param target an instance or a database; empty for the leader, or for the first database
   * @param spared an instance that the fault must leave alone, or empty
   */
  static Fault aim(Deployment deployment, Experiment kind, String target, String spared) {
    Launcher launcher = deployment.launcher;
    String leader = deployment.leader();
    List<String> candidates =
        Stream.concat(Stream.of(target, leader), deployment.instances().stream())
            .filter(name -> !name.isEmpty() && !name.equals(spared))
            .distinct()
            .toList();
    String victim =
        switch (kind) {
          case BROKER -> Deployment.KAFKA;
          case DATABASE -> target.isEmpty() ? "db1" : target;
          default -> candidates.get(0);
        };
    String other = candidates.get(1);
    String named = victim.equals(leader) ? "the leader " + victim : victim;
    Runnable restart = () -> deployment.restart(victim);
    return switch (kind) {
      case KILL, DATABASE, BROKER ->
          new Fault("Killed " + named, () -> launcher.kill(victim), restart);
      case WIPE -> new Fault("Wiped the disk of " + named, () -> launcher.wipe(victim), restart);
      case SUSPEND ->
          new Fault(
              "Suspended " + named, () -> launcher.suspend(victim), () -> launcher.resume(victim));
      case CUT ->
          new Fault(
              "Cut the link between " + named + " and " + other,
              () -> deployment.cut(victim, other),
              () -> Stream.of(victim, other).forEach(deployment::unblock));
      default -> throw new IllegalArgumentException(kind.id() + " is not a fault");
    };
  }
}
