package io.ashlar.storage.btree.table;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.ReadView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the index for one execution of a query. It needs no statistics: inner pages count their
 * entries, so the number of entries in any key range is known exactly, in O(log n). Only a scan
 * that a limit ends early is estimated, by assuming that the matching rows are spread evenly.
 */
final class Planner {
  /** The cost of a descent in the primary index, in entries of a scan. */
  private static final int LOOKUP_COST = 4;

  /**
   * Makes a small table use its indexes too. A full scan conflicts with every write to the table,
   * and reads the transaction's own rows, which are not counted.
   */
  private static final int FULL_SCAN_COST = 20;

  /**
   * An access path with its cost.
   *
   * @param rows the entries that it reads
   */
  record Plan(AccessPath path, long rows, boolean looksUp, boolean sorts) {
    long cost() {
      return rows * (1 + (looksUp ? LOOKUP_COST : 0) + (sorts ? 1 : 0))
          + (path.isRestricted() ? 0 : FULL_SCAN_COST);
    }
  }

  private final List<AccessPath> paths = new ArrayList<>();
  private final List<List<Filter.Interval>> branches;
  private final List<Ordering> order;
  private final long limit;
  private final Collection<Column> needed;

  Planner(
      List<Index> indexes,
      Filter filter,
      List<Ordering> order,
      long limit,
      Collection<Column> needed) {
    this.branches = filter.branches();
    this.order = order;
    this.limit = limit;
    this.needed = needed;
    indexes.forEach(index -> paths.add(AccessPath.of(index, branches)));
  }

  Plan choose(ReadView view) {
    for (AccessPath path : paths) {
      if (path.isUnique()) {
        return new Plan(path, 1, !path.index().covers(needed), false);
      }
    }
    // If a range costs less than any full scan, the size of the table does not matter.
    Plan range = cheapest(candidates(view, AccessPath::isRestricted));
    return range != null && range.cost() <= FULL_SCAN_COST
        ? range
        : requireNonNull(cheapest(candidates(view, path -> true)));
  }

  private static @Nullable Plan cheapest(List<Plan> plans) {
    Plan cheapest = null;
    for (Plan plan : plans) {
      cheapest = cheapest == null || plan.cost() < cheapest.cost() ? plan : cheapest;
    }
    return cheapest;
  }

  private List<Plan> candidates(ReadView view, Predicate<AccessPath> isConsidered) {
    long[] entries = new long[paths.size()];
    long tableRows = -1;
    long matches = Long.MAX_VALUE;
    for (int i = 0; i < entries.length; i++) {
      AccessPath path = paths.get(i);
      if (isConsidered.test(path)) {
        entries[i] = path.isRestricted() || tableRows < 0 ? path.countEntries(view) : tableRows;
        tableRows = path.isRestricted() ? tableRows : entries[i];
        matches = Math.min(matches, entries[i]);
      }
    }
    List<Plan> plans = new ArrayList<>(entries.length);
    for (int i = 0; i < entries.length; i++) {
      if (isConsidered.test(paths.get(i))) {
        plans.add(plan(paths.get(i), entries[i], matches));
      }
    }
    return plans;
  }

  private Plan plan(AccessPath path, long entries, long maxMatches) {
    boolean sorts = !path.provides(order);
    boolean endsEarly = !sorts && limit < maxMatches;
    long rows = endsEarly ? (long) Math.ceil((double) entries * limit / maxMatches) : entries;
    return new Plan(path, rows, !path.index().covers(needed), sorts);
  }

  Explanation explain(ReadView view) {
    Plan chosen = choose(view);
    AccessPath path = chosen.path();
    Map<String, String> unused = new LinkedHashMap<>();
    for (Plan other : candidates(view, each -> true)) {
      if (!other.path().equals(path)) {
        unused.put(other.path().index().name, whyNot(other, chosen));
      }
    }
    return new Explanation(
        type(path),
        paths.stream().filter(AccessPath::isRestricted).map(each -> each.index().name).toList(),
        path.index().name,
        chosen.rows(),
        chosen.looksUp() ? chosen.rows() : 0,
        chosen.sorts(),
        unused);
  }

  private Explanation.Type type(AccessPath path) {
    if (path.isUnique()) {
      return Explanation.Type.CONST;
    }
    if (!path.isRestricted()) {
      return path.equals(paths.get(0)) ? Explanation.Type.ALL : Explanation.Type.INDEX;
    }
    AccessPath.Range only = path.ranges().size() == 1 ? path.ranges().get(0) : null;
    return only != null
            && path.fixedColumns() > 0
            && Arrays.equals(only.to(), Index.end(only.from()))
        ? Explanation.Type.REF
        : Explanation.Type.RANGE;
  }

  private String whyNot(Plan other, Plan chosen) {
    Column first = other.path().index().columns.get(0);
    if (!other.path().isRestricted()) {
      boolean inSomeBranch =
          branches.stream().flatMap(List::stream).anyMatch(each -> each.column().equals(first));
      return (inSomeBranch ? "a branch of the OR has no condition" : "there is no condition")
          + " on its first column, "
          + first.name();
    }
    if (chosen.path().isUnique()) {
      return "a unique key finds the row";
    }
    return "it reads %s entries%s%s: cost %s against %s"
        .formatted(
            other.rows(),
            other.looksUp() ? " and looks up each row" : "",
            other.sorts() ? ", and needs a sort" : "",
            other.cost(),
            chosen.cost());
  }
}
