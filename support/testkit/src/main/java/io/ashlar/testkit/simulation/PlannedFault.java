package io.ashlar.testkit.simulation;

import java.time.Duration;
import java.util.List;

/**
 * A fault that is scheduled for a specific virtual time.
 *
 * @param kind any kind except loss, duplication and reordering
 * @param at the virtual time at which the fault begins
 * @param lasting the time until the link heals or the node restarts or resumes, or zero for a
 *     permanent fault. Resets, clock jumps and corruption ignore it
 * @param nodes the names of the nodes it strikes, or of roles ({@link FaultInjector#aim}): one side
 *     of a partition; the two ends of a link or connection; all nodes of a blackout; otherwise a
 *     single node
 * @param amount parts per million of a drift, nanoseconds of a jump, factor of a slow link, the
 *     number of the disk operation from {@code at} on for a blackout or a crash at an operation;
 *     otherwise 0
 */
public record PlannedFault(
    FaultKind kind, Duration at, Duration lasting, List<String> nodes, long amount)
    implements Fault {
  /** Checks the kind and how many nodes it takes. */
  public PlannedFault {
    if (kind.isOfMessage()) {
      throw new IllegalArgumentException("kind=" + kind + " strikes single messages by a share");
    }
    Durations.nanos("at", at);
    Durations.nanos("lasting", lasting);
    nodes = List.copyOf(nodes);
    int wanted = nodesOf(kind);
    if (wanted == 0 ? nodes.isEmpty() : nodes.size() != wanted) {
      throw new IllegalArgumentException(kind + " cannot strike " + nodes);
    }
  }

  /** Returns how many nodes a kind takes; 0 for at least one. */
  static int nodesOf(FaultKind kind) {
    return switch (kind) {
      case PARTITION, BLACKOUT -> 0;
      case ONE_WAY_PARTITION, SLOW_LINK, LINK_PAUSE, CONNECTION_RESET, HALF_OPEN -> 2;
      default -> 1;
    };
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append(kind).append(" at ").append(Durations.format(at.toNanos()));
    if (!lasting.isZero()) {
      text.append(" for ").append(Durations.format(lasting.toNanos()));
    }
    text.append(" of ").append(String.join(", ", nodes));
    if (kind.isAtOperation() || (kind == FaultKind.BLACKOUT && amount > 0)) {
      text.append(", disk operation ").append(Math.max(1, amount)).append(" from then");
    } else if (amount != 0) {
      text.append(" by ").append(amount);
    }
    return text.toString();
  }
}
