package io.ashlar.testkit.files;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The faults to inject into a file system. Guarded by the file system's lock. */
final class FaultPlan {
  private final List<Rule> rules = new ArrayList<>();

  /** A fault for every matching operation from the {@code nth}, or for that one only. */
  private static final class Rule {
    final FileFault fault;
    final Predicate<? super FileOperation> when;
    final long nth;
    final boolean once;
    long matched;

    Rule(FileFault fault, Predicate<? super FileOperation> when, long nth, boolean once) {
      this.fault = fault;
      this.when = when;
      this.nth = nth;
      this.once = once;
    }

    boolean strikes(FileOperation operation) {
      if (isSpent() || !when.test(operation)) {
        return false;
      }
      matched++;
      return matched >= nth;
    }

    boolean isSpent() {
      return once && matched >= nth;
    }
  }

  void add(FileFault fault, Predicate<? super FileOperation> when) {
    rules.add(new Rule(fault, when, 1, false));
  }

  void addOnce(long nth, FileFault fault, Predicate<? super FileOperation> when) {
    rules.add(new Rule(fault, when, nth, true));
  }

  void clear() {
    rules.clear();
  }

  /** Returns the combined effect of the faults that apply to {@code operation}. */
  Outcome decide(FileOperation operation) {
    if (rules.isEmpty()) {
      return Outcome.NORMAL;
    }
    Outcome outcome = Outcome.NORMAL;
    for (Rule rule : rules) {
      if (rule.strikes(operation)) {
        outcome = outcome.and(rule.fault);
      }
    }
    rules.removeIf(Rule::isSpent);
    return outcome;
  }

  /** The combined effect of all faults that apply to one operation. */
  record Outcome(
      String failure, long delayNanos, int transferLimit, long flippedBit, boolean interrupts) {
    static final Outcome NORMAL = new Outcome("", 0, Integer.MAX_VALUE, -1, false);

    Outcome and(FileFault fault) {
      return new Outcome(
          failure.isEmpty() ? fault.reason : failure,
          delayNanos + fault.delayNanos,
          Math.min(transferLimit, fault.transferLimit),
          Math.max(flippedBit, fault.flippedBit),
          interrupts || fault.interrupts);
    }

    boolean fails() {
      return !failure.isEmpty() && !failure.equals(FileFault.OUT_OF_MEMORY);
    }

    void throwIfOutOfMemory() {
      if (failure.equals(FileFault.OUT_OF_MEMORY)) {
        throw new OutOfMemoryError(failure);
      }
    }
  }
}
