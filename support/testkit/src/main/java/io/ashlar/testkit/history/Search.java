package io.ashlar.testkit.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The search for a sequential order of one partition's operations; the algorithm is explained in
 * {@link LinearizabilityChecker}. Not thread-safe, used once.
 *
 * <p>Operations with a response ("completed") and operations of unknown outcome ("unknown") are
 * numbered separately, each by time of invocation. A move, one operation taking effect, is written
 * as the index of a completed operation, or as the bitwise complement of an unknown operation's
 * index. A chain is a sequence of unknown operations that take effect between two completed ones.
 */
final class Search<S, I, O> {
  /** How a search ended. */
  enum End {
    EXPLAINED,
    REFUTED,
    EXHAUSTED
  }

  /** Memory for configurations: 16 Mi words of 8 bytes. */
  private static final int MAXIMUM_WORDS = 1 << 24;

  /** Limits the memory for states, all of which are kept until the search ends. */
  private static final int MAXIMUM_STATES = 1 << 20;

  /** The limit of the sum of {@link Model#stateBytes} in one partition. */
  private static final long MAXIMUM_STATE_BYTES = 128L << 20;

  private static final int NONE = -1;

  private final Model<S, I, O> model;
  private final List<Operation<I, O>> completed = new ArrayList<>();
  private final List<Operation<I, O>> unknown = new ArrayList<>();
  private final SearchBudget budget;

  private final EventList events;
  private final boolean[] isRead;
  private final int[] previousWithSameInput;

  private ConfigurationSet seen;
  private int maximumChain;
  private boolean hitChainLimit;

  private final List<S> states = new ArrayList<>();
  private final Map<S, Integer> numberOfState = new HashMap<>();
  private long stateBytes;

  // The configuration the search is in.
  private int state;
  private int last = NONE;
  private int explained;
  private long operationsHash;
  private final long[] unknownUsed;

  // The moves that led to it, and what each changed.
  private int depth;
  private final int[] moves;
  private final int[] stateBefore;
  private final int[] lastBefore;
  private final boolean[] forced;

  private final Deque<Chains> chainsUnderWay = new ArrayDeque<>();

  // The longest prefix explained so far. Its first sharedWithBest moves equal the current ones, and
  // need not be copied again.
  private int[] bestMoves = new int[0];
  private int bestDepth;
  private int bestExplained = NONE;
  private int sharedWithBest;

  /** Whether to prune states that contradict a later read. That needs a write such as an append. */
  private final boolean prunes;

  /** For each completed operation, the next one at or after it that does not build on the state. */
  private final int[] nextReplacing;

  /** For each completed operation, the next one at or after it that is a read. */
  private final int[] nextRead;

  /** The unknown operations that do not build on the state, by time of invocation. */
  private final int[] replacingUnknown;

  private boolean hasPruned;
  private int stateAfterChoice;
  private int[] leftOut = new int[16];

  /**
   * Prepares a search.
   *
   * @param model the specification
   * @param operations the operations by time of invocation; failed ones are ignored
   * @param budget what the search may spend
   */
  Search(Model<S, I, O> model, List<Operation<I, O>> operations, SearchBudget budget) {
    this(model, operations, budget, true);
  }

  /**
   * Prepares a search.
   *
   * @param mayPrune whether to abandon an order whose state contradicts a later response. Without
   *     it the search takes longer and explains as much as it can before it gives up
   */
  Search(
      Model<S, I, O> model,
      List<Operation<I, O>> operations,
      SearchBudget budget,
      boolean mayPrune) {
    this.model = model;
    this.budget = budget;
    for (Operation<I, O> operation : operations) {
      switch (operation.outcome()) {
        case OK -> completed.add(operation);
        case UNKNOWN -> unknown.add(operation);
        case FAILED -> {}
      }
    }
    events = new EventList(completed);
    isRead = new boolean[completed.size()];
    for (int i = 0; i < isRead.length; i++) {
      isRead[i] = isRead(completed.get(i));
    }
    prunes = mayPrune && hasWriteThatBuildsOnState();
    nextReplacing = new int[prunes ? completed.size() + 1 : 0];
    nextRead = new int[nextReplacing.length];
    indexNextReadsAndReplacements();
    replacingUnknown =
        IntStream.range(0, unknown.size())
            .filter(i -> !model.buildsOnState(unknown.get(i).input()))
            .toArray();
    previousWithSameInput = findPreviousWithSameInput(unknown);
    unknownUsed = new long[(unknown.size() + 63) / 64];
    seen = newConfigurationSet();
    int longest = completed.size() + unknown.size();
    moves = new int[longest];
    stateBefore = new int[longest];
    lastBefore = new int[longest];
    forced = new boolean[longest];
    state = numberOf(model.initialState());
  }

  /** Returns whether some write builds on the state, as an append does. Pruning needs one. */
  private boolean hasWriteThatBuildsOnState() {
    for (int i = 0; i < isRead.length; i++) {
      if (!isRead[i] && model.buildsOnState(completed.get(i).input())) {
        return true;
      }
    }
    return unknown.stream().anyMatch(operation -> model.buildsOnState(operation.input()));
  }

  private void indexNextReadsAndReplacements() {
    if (!prunes) {
      return;
    }
    int size = completed.size();
    nextReplacing[size] = size;
    nextRead[size] = size;
    for (int i = size - 1; i >= 0; i--) {
      nextReplacing[i] = model.buildsOnState(completed.get(i).input()) ? nextReplacing[i + 1] : i;
      nextRead[i] = isRead[i] ? i : nextRead[i + 1];
    }
  }

  private boolean contradictsResponse() {
    if (!prunes) {
      return false;
    }
    int count = listLeftOut();
    return contradictsResponse(state, leftOut, count, unknownUsed);
  }

  /**
   * Whether a state contradicts the response of a read that is still to come. Only operations that
   * build on the state may come before that read.
   */
  private boolean contradictsResponse(int reached, int[] missing, int missingCount, long[] used) {
    if (!prunes) {
      return false;
    }
    int read = nextRead[last + 1];
    int replacing = nextReplacing[last + 1];
    for (int i = missingCount - 1; i >= 0; i--) {
      read = isRead[missing[i]] ? missing[i] : read;
      replacing = model.buildsOnState(completed.get(missing[i]).input()) ? replacing : missing[i];
    }
    if (read == completed.size()) {
      return false;
    }
    Operation<I, O> next = completed.get(read);
    O output = next.output();
    if (output == null
        || (replacing < completed.size() && completed.get(replacing).invoked() <= next.returned())
        || mayReplaceBefore(next.returned(), used)
        || model.mayLeadTo(states.get(reached), output)) {
      return false;
    }
    hasPruned = true;
    return true;
  }

  private boolean mayReplaceBefore(long time, long[] used) {
    for (int i : replacingUnknown) {
      if (unknown.get(i).invoked() > time) {
        return false;
      } else if ((used[i >> 6] & (1L << i)) == 0) {
        return true;
      }
    }
    return false;
  }

  /** After {@link End#REFUTED}: whether an order was abandoned that explained more operations. */
  boolean hasPruned() {
    return hasPruned;
  }

  private boolean isRead(Operation<I, O> operation) {
    O output = operation.output();
    return output != null && model.isRead(operation.input(), output);
  }

  private ConfigurationSet newConfigurationSet() {
    return new ConfigurationSet((unknown.size() + 63) / 64, MAXIMUM_WORDS);
  }

  /** For each operation the one before it with an equal input, or {@link #NONE}. */
  private static <I> int[] findPreviousWithSameInput(List<? extends Operation<I, ?>> operations) {
    int[] previous = new int[operations.size()];
    Map<I, Integer> latest = new HashMap<>();
    for (int i = 0; i < previous.length; i++) {
      Integer sameInput = latest.put(operations.get(i).input(), i);
      previous[i] = sameInput == null ? NONE : sameInput;
    }
    return previous;
  }

  End run() {
    End end = runWithin(1);
    for (int limit = 2; end == End.REFUTED && hitChainLimit; limit *= 2) {
      end = runWithin(limit);
    }
    return end;
  }

  /**
   * Searches with chains of at most the given length. The caller deepens the limit iteratively,
   * because short chains usually suffice and the number of long ones grows exponentially.
   */
  private End runWithin(int maximumChain) {
    this.maximumChain = maximumChain;
    hitChainLimit = false;
    seen = newConfigurationSet();
    boolean entered = true;
    while (entered) {
      int depthAtEntry = depth;
      int choice = takeReads();
      if (explained == completed.size()) {
        return End.EXPLAINED;
      }
      // Chains.extend has already added the configuration at a chain's end to the visited set.
      boolean isNew = (depth == depthAtEntry && isAtChainEnd()) || isNew();
      entered = isNew && !contradictsResponse() && tryFirst(choice);
      if (!entered) {
        keepIfBest();
        entered = backtrack();
      }
      if (isExhausted()) {
        return End.EXHAUSTED;
      }
    }
    return End.REFUTED;
  }

  /**
   * Applies every read that fits the current state. Such a read can be moved here from any later
   * position, so the search never has to backtrack over it.
   *
   * @return the first operation that fits and is not a read, which then leads to {@link
   *     #stateAfterChoice}; or {@link #NONE}
   */
  private int takeReads() {
    int choice = NONE;
    int event = events.first();
    while (events.isCall(event)) {
      int operation = events.operationAt(event);
      int after = stateAfter(state, operation);
      if (after != NONE && isRead[operation]) {
        requireUnchanged(operation, after);
        make(operation, after, true);
      } else if (after != NONE && choice == NONE) {
        choice = operation;
        stateAfterChoice = after;
      }
      event = events.after(event);
    }
    return choice;
  }

  private void requireUnchanged(int operation, int after) {
    if (after != state) {
      throw new IllegalStateException(
          "the model says that "
              + completed.get(operation)
              + " is a read, but it turns state "
              + states.get(state)
              + " into "
              + states.get(after));
    }
  }

  private boolean tryFirst(int choice) {
    if (choice == NONE) {
      return tryChains();
    }
    make(choice, stateAfterChoice, false);
    return true;
  }

  private boolean tryCompleted(int from) {
    for (int event = from; events.isCall(event); event = events.after(event)) {
      int operation = events.operationAt(event);
      int after = stateAfter(state, operation);
      if (after != NONE) {
        make(operation, after, false);
        return true;
      }
    }
    return false;
  }

  private boolean tryChains() {
    if (unknown.isEmpty() || isAtChainEnd()) {
      return false;
    }
    Chains chains = new Chains();
    if (!chains.makeNext()) {
      return false;
    }
    chainsUnderWay.push(chains);
    return true;
  }

  private boolean isAtChainEnd() {
    return depth > 0 && moves[depth - 1] < 0;
  }

  /** Undoes moves up to the latest one with an untried alternative, and makes that move instead. */
  private boolean backtrack() {
    while (!isExhausted()) {
      while (depth > 0 && forced[depth - 1]) {
        undo();
      }
      if (depth == 0) {
        return false;
      }
      if (isAtChainEnd()) {
        while (isAtChainEnd()) {
          undo();
        }
        if (chainsUnderWay.element().makeNext()) {
          return true;
        }
        chainsUnderWay.pop();
      } else {
        int move = undo();
        if (tryCompleted(events.after(events.callOf(move))) || tryChains()) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean isExhausted() {
    return budget.isExhausted()
        || states.size() > MAXIMUM_STATES
        || stateBytes > MAXIMUM_STATE_BYTES;
  }

  /** After {@link End#EXHAUSTED}: which limit was reached. */
  String reason() {
    if (budget.isExhausted()) {
      return budget.reason();
    }
    return stateBytes > MAXIMUM_STATE_BYTES
        ? "more than " + MAXIMUM_STATE_BYTES + " bytes of states in one partition"
        : "more than " + MAXIMUM_STATES + " states in one partition";
  }

  /**
   * The number of the state a completed operation leads to, or {@link #NONE} if it does not fit.
   */
  @SuppressWarnings("ReferenceEquality") // a shortcut: numberOf compares by value
  private int stateAfter(int stateBefore, int index) {
    budget.spendStep();
    Operation<I, O> operation = completed.get(index);
    S before = states.get(stateBefore);
    S after = model.next(before, operation.input());
    if (after == null || !model.output(before, operation.input()).equals(operation.output())) {
      return NONE;
    }
    return after == before ? stateBefore : numberOf(after);
  }

  /** Returns the remaining operation that returns first. At least one must remain. */
  private int firstToReturn() {
    int event = events.first();
    while (events.isCall(event)) {
      event = events.after(event);
    }
    return events.operationAt(event);
  }

  private int numberOf(S value) {
    Integer number = numberOfState.putIfAbsent(value, states.size());
    if (number == null) {
      states.add(value);
      stateBytes += model.stateBytes(value);
      return states.size() - 1;
    }
    return number;
  }

  private void make(int move, int after, boolean isForced) {
    moves[depth] = move;
    stateBefore[depth] = state;
    lastBefore[depth] = last;
    forced[depth] = isForced;
    depth++;
    state = after;
    if (move >= 0) {
      events.takeOut(move);
      operationsHash ^= mix(move);
      explained++;
      last = Math.max(last, move);
    } else {
      unknownUsed[~move >> 6] ^= 1L << ~move;
    }
  }

  private int undo() {
    depth--;
    sharedWithBest = Math.min(sharedWithBest, depth);
    int move = moves[depth];
    state = stateBefore[depth];
    last = lastBefore[depth];
    if (move >= 0) {
      events.putBack(move);
      operationsHash ^= mix(move);
      explained--;
    } else {
      unknownUsed[~move >> 6] ^= 1L << ~move;
    }
    return move;
  }

  /** Whether the search has not been in this configuration, nor in one that covers it. */
  private boolean isNew() {
    int count = listLeftOut();
    return seen.add(operationsHash ^ mix(~state), last, state, leftOut, count, unknownUsed);
  }

  /**
   * Fills {@link #leftOut} with the operations before {@link #last} that have not taken effect, and
   * returns their number.
   */
  private int listLeftOut() {
    int count = 0;
    for (int event = events.first(); event != events.end(); event = events.after(event)) {
      int operation = events.operationAt(event);
      if (operation > last) {
        break;
      }
      if (!events.isCall(event)) {
        continue;
      }
      if (count == leftOut.length) {
        leftOut = Arrays.copyOf(leftOut, 2 * count);
      }
      leftOut[count++] = operation;
    }
    return count;
  }

  /**
   * Hashes a number with SplitMix64's mixer. The hash of a set is the XOR of its elements' hashes,
   * so it can be updated incrementally (Zobrist 1970).
   */
  private static long mix(int number) {
    long z = (number + 1) * 0x9e3779b97f4a7c15L;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  private void keepIfBest() {
    if (explained <= bestExplained) {
      return;
    }
    bestExplained = explained;
    if (bestMoves.length < depth) {
      bestMoves = Arrays.copyOf(bestMoves, Math.min(moves.length, Math.max(64, 2 * depth)));
    }
    System.arraycopy(moves, sharedWithBest, bestMoves, sharedWithBest, depth - sharedWithBest);
    bestDepth = depth;
    sharedWithBest = depth;
  }

  /** After {@link End#EXPLAINED}: the order that explains the operations. */
  List<Operation<I, O>> order() {
    return Arrays.stream(moves, 0, depth).mapToObj(this::operationOf).toList();
  }

  private Operation<I, O> operationOf(int move) {
    return move >= 0 ? completed.get(move) : unknown.get(~move);
  }

  /** After {@link End#REFUTED}: the evidence. */
  Verdict.Violation<S, I, O> violation(Object partition) {
    return new Evidence<>(model, completed, unknown)
        .violation(partition, Arrays.copyOf(bestMoves, bestDepth), budget.steps());
  }

  /**
   * The chains of unknown operations that may come next in one configuration, shortest first.
   *
   * <p>In breadth-first order, a long chain can be pruned if a subset of it has already reached the
   * same state. For example, unknown writes to a register produce only chains of length one.
   */
  private final class Chains {
    private final int base = state;
    private final int[] leftOutAtBase;
    private final int candidates;

    // The breadth-first queue. It begins with the empty chain, and each later chain extends an
    // earlier one by one operation.
    private final List<Chain> chains = new ArrayList<>();
    private int nextChain;

    Chains() {
      leftOutAtBase = Arrays.copyOf(leftOut, listLeftOut());
      long deadline = completed.get(firstToReturn()).returned();
      int count = 0;
      while (count < unknown.size() && unknown.get(count).invoked() <= deadline) {
        count++;
      }
      candidates = count;
      chains.add(new Chain(null, 0, NONE, base, unknownUsed.clone()));
      extend(chains.get(nextChain++));
    }

    /**
     * Makes the moves of the next chain after which a completed operation fits, if there is one.
     */
    boolean makeNext() {
      while (nextChain < chains.size() && !isExhausted()) {
        Chain chain = chains.get(nextChain++);
        extend(chain);
        if (enablesCompletedOperation(chain)) {
          makeAll(chain);
          return true;
        }
      }
      return false;
    }

    private void extend(Chain chain) {
      if (chain.length == maximumChain) {
        hitChainLimit = true;
        return;
      }
      for (int i = 0; i < candidates && !isExhausted(); i++) {
        int sameInput = previousWithSameInput[i];
        if (isIn(chain.used, i) || (sameInput != NONE && !isIn(chain.used, sameInput))) {
          continue;
        }
        budget.spendStep();
        S next = model.next(states.get(chain.state), unknown.get(i).input());
        if (next != null) {
          int after = numberOf(next);
          long[] used = chain.used.clone();
          used[i >> 6] |= 1L << i;
          long hash = operationsHash ^ mix(~after);
          if (seen.add(hash, last, after, leftOutAtBase, leftOutAtBase.length, used)
              && !contradictsResponse(after, leftOutAtBase, leftOutAtBase.length, used)) {
            chains.add(new Chain(chain, chain.length + 1, i, after, used));
          }
        }
      }
    }

    private static boolean isIn(long[] set, int i) {
      return (set[i >> 6] & (1L << i)) != 0;
    }

    private boolean enablesCompletedOperation(Chain chain) {
      for (int event = events.first(); events.isCall(event); event = events.after(event)) {
        if (stateAfter(chain.state, events.operationAt(event)) != NONE) {
          return true;
        }
      }
      return false;
    }

    private void makeAll(Chain chain) {
      if (chain.shorter != null) {
        makeAll(chain.shorter);
        make(~chain.operation, chain.state, false);
      }
    }
  }

  /**
   * A chain that extends a shorter one by one operation, with its resulting state and the
   * operations that it has used.
   */
  private static final class Chain {
    final @Nullable Chain shorter;
    final int length;
    final int operation;
    final int state;
    final long[] used;

    Chain(@Nullable Chain shorter, int length, int operation, int state, long[] used) {
      this.shorter = shorter;
      this.length = length;
      this.operation = operation;
      this.state = state;
      this.used = used;
    }
  }
}
