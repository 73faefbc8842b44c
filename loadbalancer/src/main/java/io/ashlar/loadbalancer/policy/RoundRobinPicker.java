package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.Member;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/**
 * Hands out the turns of a cycle in order, each of them once. A <em>turn</em> is one pick, and a
 * <em>cycle</em> is the sequence of turns that repeats. A <em>place</em> is a position among the
 * available members, and an <em>index</em> is a position among all members of the snapshot.
 *
 * <p>As long as the counter is below the length of {@link #turns}, a pick needs no division. A pick
 * that draws a positive multiple of that length subtracts the length from the counter, which does
 * not change the position in the cycle. There is exactly one subtraction for each such draw, so the
 * counter neither grows without bound nor falls below 0, however late the subtraction happens.
 */
final class RoundRobinPicker implements Picker {
  /** Short cycles are repeated, so that the counter is rarely reduced. */
  private static final int MIN_TURNS = 1024;

  /** The only element of {@link #next} that is used. The other elements are padding. */
  private static final int NEXT = 32;

  /**
   * Stored in {@link #turns} instead of an index for a turn that several members share; see {@link
   * ScaledWeights}. It differs from {@link Picker#NONE}, which is -1.
   */
  private static final int SHARED = -2;

  private final Member[] members;
  private final int[] weights;

  /** For each place, the number of turns that its member has in one cycle. */
  private final int[] wholeTurns;

  /** Returns the place that takes the next shared turn. */
  private final IntSupplier sharedTurns;

  /** For each place, the member's index in the snapshot. */
  private final int[] indexes;

  /** One cycle of places in the arrays above. A shared turn has the place after the last. */
  private final int[] cycle;

  /** Indexes in the snapshot, in the order of their turns: one or more whole cycles. */
  private final int[] turns;

  /**
   * The number of the next turn, at {@link #NEXT}. Each pick writes it. So it is two cache lines
   * away from its neighbors, which other threads only read.
   */
  private final AtomicIntegerArray next = new AtomicIntegerArray(2 * NEXT);

  /**
   * For each place, the part of the member's {@linkplain #credits credit} that the position in this
   * cycle does not account for. Guarded by the balancer's lock.
   */
  private final double[] owed;

  private final PolicyContext context;

  RoundRobinPicker(
      Member[] members,
      int[] weights,
      int[] indexes,
      int[] wholeTurns,
      int[] cycle,
      IntSupplier sharedTurns,
      PolicyContext context) {
    this.wholeTurns = wholeTurns;
    this.sharedTurns = sharedTurns;
    this.members = members;
    this.weights = weights;
    this.indexes = indexes;
    this.cycle = cycle;
    this.context = context;
    int repetitions = cycle.length == 0 ? 0 : Math.ceilDiv(MIN_TURNS, cycle.length);
    this.turns = new int[repetitions * cycle.length];
    for (int turn = 0; turn < turns.length; turn++) {
      int place = cycle[turn % cycle.length];
      turns[turn] = place == members.length ? SHARED : indexes[place];
    }
    this.owed = new double[members.length];
  }

  /** Sets the first turn, for members with the given credits. */
  void enter(int start, Map<Member, Double> credits) {
    next.set(NEXT, start);
    double[] accounted = accounted();
    for (int place = 0; place < members.length; place++) {
      owed[place] = credits.getOrDefault(members[place], accounted[place]) - accounted[place];
    }
  }

  @Override
  public String reason(int index) {
    int turnCount = 0;
    for (int turn = 0; turn < cycle.length; turn++) {
      turnCount += turns[turn] == index ? 1 : 0;
    }
    return "one of its " + turnCount + " turns in a cycle of " + cycle.length;
  }

  boolean isEmpty() {
    return cycle.length == 0;
  }

  @Override
  public int pick() {
    int turn = next.getAndIncrement(NEXT);
    int index = turn < turns.length ? turns[turn] : pickAfterEnd(turn);
    return index == SHARED ? indexes[sharedTurns.getAsInt()] : index;
  }

  private int pickAfterEnd(int turn) {
    if (turns.length == 0) {
      next.set(NEXT, 0);
      return NONE;
    }
    int wrappedTurn = turn % turns.length;
    if (wrappedTurn == 0) {
      next.getAndAdd(NEXT, -turns.length);
    }
    return turns[wrappedTurn];
  }

  /** Returns the member of the next turn. If it is rejected, a substitute is chosen by weight. */
  @Override
  public int pick(long hash, IntPredicate rejected) {
    int first = pick();
    if (first == NONE || !rejected.test(first)) {
      return first;
    }
    RandomGenerator random = context.random().get();
    int place =
        FallbackSampler.draw(
            () -> {
              int drawn = cycle[random.nextInt(cycle.length)];
              return drawn == members.length ? sharedTurns.getAsInt() : drawn;
            },
            members.length,
            candidate -> weights[candidate],
            candidate -> rejected.test(indexes[candidate]),
            random);
    return place == NONE ? NONE : indexes[place];
  }

  /** Returns the turns that each member should have had until now, minus those that it had. */
  Map<Member, Double> credits() {
    double[] accounted = accounted();
    Map<Member, Double> credits = new HashMap<>();
    for (int place = 0; place < members.length; place++) {
      credits.put(members[place], owed[place] + accounted[place]);
    }
    return credits;
  }

  /** Returns by place the credits that result from the turns of this cycle. */
  private double[] accounted() {
    int passed = isEmpty() ? 0 : next.get(NEXT) % cycle.length;
    double[] accounted = new double[wholeTurns.length];
    for (int place = 0; place < members.length; place++) {
      accounted[place] = passed * (double) wholeTurns[place] / cycle.length;
    }
    for (int turn = 0; turn < passed; turn++) {
      accounted[cycle[turn]]--;
    }
    return accounted;
  }
}
