package io.ashlar.resilience.limiter;

import java.util.ArrayDeque;

/**
 * Hands out permits to shares in turn, to each as many as its weight.
 *
 * <p>Deficit round robin (Shreedhar and Varghese, Efficient Fair Queueing Using Deficit Round
 * Robin, SIGCOMM 1995) lets each queue that is not empty save up a quantum per round until it can
 * pay for its first packet: constant work for each packet, and shares that differ from the exact
 * ones by at most a quantum and a packet. Here there are only the counters: the credit of a share
 * is its deficit counter. It is kept up to the burst of the share while no caller requests permits,
 * where a queue would lose it; so callers can be rejected instead of queued. A share whose counter
 * is full corresponds to an empty queue: it is left out of the round, and the others get its part.
 *
 * <p>Not thread-safe: guarded by the lock of the limiter.
 */
final class DeficitRoundRobin {
  /** Shares that are not full, in the order of their turns. */
  private final ArrayDeque<Share> round = new ArrayDeque<>();

  /** The weights of the shares in the round. */
  private long weights;

  /** Permits that belong to no share, for future shares. */
  private long pool;

  /** The most permits that the pool holds. */
  private long poolSize;

  private Spacing spacing;

  /** The units of the next permit that have arrived; less than its spacing. */
  private long progress;

  private long asOf;

  DeficitRoundRobin(long burst, Spacing spacing, long nowNanos) {
    this.pool = burst;
    this.poolSize = burst;
    this.spacing = spacing;
    this.asOf = nowNanos;
  }

  /** Hands out the permits that have arrived. */
  void flow(long nowNanos) {
    long units = progress + spacing.toUnits(nowNanos - asOf);
    asOf = nowNanos;
    boolean hasCapacity = give(units / spacing.units());
    progress = hasCapacity ? units % spacing.units() : 0;
  }

  /** Changes the rate from now on. */
  void setSpacing(Spacing spacing, long nowNanos) {
    flow(nowNanos);
    this.spacing = spacing;
    progress = 0;
  }

  /** Returns the nanoseconds until a share has got more permits. Call {@link #flow} first. */
  long waitFor(Share share, long missing) {
    return spacing.toNanos(until(share, missing) * spacing.units() - progress);
  }

  long poolSize() {
    return poolSize;
  }

  /** Adds a share with as much of its burst as the pool has. */
  void add(Share share) {
    poolSize -= share.burst;
    share.credit = Math.min(share.burst, pool);
    pool = Math.min(pool - share.credit, poolSize);
    enter(share);
  }

  /** Removes a share and returns its burst and its permits to the pool. */
  void remove(Share share) {
    leave(share);
    share.markRemoved();
    poolSize += share.burst;
    pool += share.credit;
  }

  void take(Share share, long permits) {
    share.credit -= permits;
    enter(share);
  }

  void giveBack(Share share, long permits) {
    share.credit += Math.min(permits, share.freeCapacity());
    if (share.freeCapacity() == 0) {
      leave(share);
    }
  }

  private void enter(Share share) {
    if (!share.active && share.freeCapacity() > 0) {
      share.active = true;
      weights += share.weight;
      round.add(share);
    }
  }

  private void leave(Share share) {
    if (share.active) {
      share.active = false;
      share.turn = share.weight;
      weights -= share.weight;
      round.remove(share);
    }
  }

  /**
   * Hands out permits.
   *
   * @return false if there is no space for more
   */
  private boolean give(long permits) {
    long left = permits;
    while (left > 0 && !round.isEmpty()) {
      left -= giveWholeRounds(left);
      left -= giveTurn(left);
    }
    pool += Math.min(left, poolSize - pool);
    return !round.isEmpty() || pool < poolSize;
  }

  /** Gives as many rounds at once as fill no share: after a pause there may be millions. */
  private long giveWholeRounds(long permits) {
    long rounds = permits / weights;
    if (rounds > 1) {
      for (Share share : round) {
        rounds = Math.min(rounds, (share.freeCapacity() - 1) / share.weight);
      }
      for (Share share : round) {
        share.credit += rounds * share.weight;
      }
      return rounds * weights;
    }
    return 0;
  }

  private long giveTurn(long permits) {
    Share next = round.element();
    long given = Math.min(permits, Math.min(next.turn, next.freeCapacity()));
    next.credit += given;
    next.turn -= given;
    if (next.freeCapacity() == 0) {
      leave(next);
    } else if (next.turn == 0) {
      next.turn = next.weight;
      round.add(round.remove());
    }
    return given;
  }

  /**
   * Returns how many permits must be handed out until a share has got more of them: each other
   * share gets its turns before, or is full.
   */
  private long until(Share share, long missing) {
    long turns = 1 + Math.max(missing - share.turn + share.weight - 1, 0) / share.weight;
    long permits = missing;
    for (Share other : round) {
      if (other == share) {
        turns--; // the shares behind have one turn less
      } else if (turns > 0) {
        permits += Math.min(other.freeCapacity(), other.turn + (turns - 1) * other.weight);
      }
    }
    return permits;
  }
}
