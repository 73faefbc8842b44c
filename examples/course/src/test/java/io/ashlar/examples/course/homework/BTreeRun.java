package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.BTreeViolation.require;

import io.ashlar.examples.course.homework.BTreeViolation.Rule;
import io.ashlar.examples.course.homework.btree.BPlusTree;
import io.ashlar.testkit.random.DeltaDebugging;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Applies the same steps to the learner's tree and to a {@code TreeMap}, and compares the two. */
final class BTreeRun {
  private static final int MAX_SHRINKING_RUNS = 3_000;
  private static final int STEPS_PER_LINE = 6;

  /** The phases of the lab. A run demands only what its phase and the earlier ones teach. */
  enum Phase {
    INSERTION,
    SCANS,
    DELETION
  }

  private final Phase phase;
  private final int order;
  private final AtomicLong comparisons = new AtomicLong();
  private final BPlusTree<BTreeKey, String> tree;
  private final NavigableMap<Integer, String> model = new TreeMap<>();
  private final List<BTreeStep> performed = new ArrayList<>();

  /** The tree before and after the latest step, or null if it could not be copied. */
  private BTreeShape before;

  private BTreeShape after;
  private BTreeViolation violation;

  private BTreeRun(Phase phase, int order) {
    this.phase = phase;
    this.order = order;
    tree = new BPlusTree<>(order);
  }

  /**
   * Performs steps on a new tree, and returns its final shape. A failure is shrunk to the steps
   * that it needs, and shows the tree before and after the last one.
   */
  static BTreeShape check(Phase phase, int order, List<BTreeStep> steps) {
    BTreeRun run = new BTreeRun(phase, order).perform(steps);
    if (run.violation == null) {
      return run.after;
    }
    List<BTreeStep> fewest =
        DeltaDebugging.reduce(
                run.performed,
                fewer -> new BTreeRun(phase, order).perform(fewer).violation != null,
                MAX_SHRINKING_RUNS)
            .elements();
    BTreeRun shortest = new BTreeRun(phase, order).perform(fewest);
    // A tree with random choices need not fail again.
    throw (shortest.violation != null ? shortest : run).failure();
  }

  /** Stops at the first violation. */
  private BTreeRun perform(List<BTreeStep> steps) {
    try {
      verify();
      for (BTreeStep step : steps) {
        performed.add(step);
        before = after;
        after = null;
        apply(step);
        verify();
      }
    } catch (BTreeViolation broken) {
      violation = broken;
    } catch (RuntimeException | StackOverflowError thrown) {
      violation = new BTreeViolation(Rule.RETURNS, "Your code threw " + thrown, thrown);
    }
    return this;
  }

  private void apply(BTreeStep step) {
    switch (step.kind()) {
      case PUT -> {
        tree.put(key(step.key()), step.value());
        model.put(step.key(), step.value());
      }
      case DELETE -> {
        tree.delete(key(step.key()));
        model.remove(step.key());
      }
      case SCAN -> {
        List<Map.Entry<BTreeKey, String>> found = tree.scan(key(step.key()), key(step.argument()));
        String expected = model.subMap(step.key(), step.argument()).entrySet().toString();
        String actual = found == null ? "null" : describe(found);
        require(
            actual.equals(expected),
            Rule.SCAN,
            "%s returned %s instead of %s.",
            step,
            actual,
            expected);
      }
    }
  }

  private static String describe(List<Map.Entry<BTreeKey, String>> entries) {
    return entries.stream()
        .map(entry -> entry.getKey() + "=" + entry.getValue())
        .toList()
        .toString();
  }

  private void verify() {
    after = new BTreeShape(order, tree.root());
    after.checkNodes();
    require(
        after.keys().equals(List.copyOf(model.keySet())),
        Rule.ENTRIES,
        "The leaves have the keys %s instead of %s.",
        after.keys(),
        model.keySet());
    if (phase != Phase.INSERTION) {
      after.checkChain();
    }
    int last = model.isEmpty() ? 0 : model.lastKey();
    for (int number = -1; number <= last + 1; number++) {
      String found = tree.get(key(number));
      require(
          Objects.equals(found, model.get(number)),
          Rule.GET,
          "get(%s) returned %s instead of %s.",
          number,
          found,
          model.get(number));
    }
  }

  private BTreeKey key(int number) {
    return new BTreeKey(number, comparisons);
  }

  private AssertionError failure() {
    StringBuilder story = new StringBuilder(violation.getMessage());
    if (performed.isEmpty()) {
      story
          .append("\nThis happened in a new tree.\n")
          .append(violation.rule.advice(BTreeStep.Kind.PUT));
      return new AssertionError(story.toString(), violation);
    }
    story.append("\nThis happened in a new tree of order %s, after:\n".formatted(order));
    for (int from = 0; from < performed.size(); from += STEPS_PER_LINE) {
      story.append(
          performed.stream()
              .skip(from)
              .limit(STEPS_PER_LINE)
              .map(BTreeStep::toString)
              .collect(Collectors.joining("; ", "  ", "\n")));
    }
    BTreeStep last = performed.getLast();
    story.append("The tree before ").append(last).append(":\n").append(before.toString().indent(2));
    if (after != null) {
      story.append("The tree after it:\n").append(after.toString().indent(2));
    }
    return new AssertionError(story + violation.rule.advice(last.kind()), violation);
  }
}
