package io.ashlar.capacity.plan;

import io.ashlar.capacity.expression.Dimension;
import io.ashlar.capacity.expression.Expression;
import io.ashlar.capacity.expression.Expression.Bill;
import io.ashlar.capacity.expression.Expression.Call;
import io.ashlar.capacity.expression.Expression.Literal;
import io.ashlar.capacity.expression.Expression.Negation;
import io.ashlar.capacity.expression.Expression.Operation;
import io.ashlar.capacity.expression.Expression.Reference;
import io.ashlar.capacity.expression.Expression.Visitor;
import io.ashlar.capacity.expression.Function;
import io.ashlar.capacity.expression.Operator;
import io.ashlar.capacity.expression.Quantity;
import io.ashlar.capacity.expression.Unit.Prefixes;
import io.ashlar.capacity.expression.Units;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Analyzes the dependencies between a model's entries for the linter. */
final class DependencyAnalyzer {
  private static final Set<Function> ROUNDING =
      EnumSet.of(Function.ROUND, Function.FLOOR, Function.SIGNIFICANT);

  private final Plan plan;
  private final Map<String, Set<String>> references = new LinkedHashMap<>();
  private final Map<String, List<Entry>> users = new HashMap<>();
  private final Map<String, Map<String, Integer>> factors = new HashMap<>();
  private final Set<String> peaks = new HashSet<>();
  private final Map<String, Set<String>> closures = new HashMap<>();
  private final Map<String, Set<Prefixes>> prefixes = new HashMap<>();

  /** A load over the limit of one machine, with the names in the limit. */
  record Sizing(Quantity load, Quantity limit, List<String> limitNames) {}

  DependencyAnalyzer(Plan plan) {
    this.plan = plan;
    for (Value value : plan.values().values()) {
      Set<String> names = new LinkedHashSet<>(value.entry().formula().references());
      references.put(value.entry().name(), names);
      names.forEach(
          name -> users.computeIfAbsent(name, key -> new ArrayList<>()).add(value.entry()));
    }
    // Operands first, so that a long chain of entries needs no deep recursion later.
    for (Entry entry : plan.order()) {
      closure(entry.name());
      factors(entry.name());
      prefixes(entry.name());
      if (NameClassifier.PEAK.of(plan.value(entry.name()))
          || entry.formula().calls(Function.PEAK_RATE)
          || references(entry.name()).stream().anyMatch(peaks::contains)) {
        peaks.add(entry.name());
      }
    }
  }

  Set<String> references(String name) {
    return references.getOrDefault(name, Set.of());
  }

  /** {@return the entries whose formulas name an entry} */
  List<Entry> users(String name) {
    return users.getOrDefault(name, List.of());
  }

  /** {@return all entries that an entry is made of, itself included} */
  private Set<String> closure(String name) {
    Set<String> known = closures.get(name);
    if (known == null) {
      known = new LinkedHashSet<>(Set.of(name));
      for (String reference : references(name)) {
        known.addAll(closure(reference));
      }
      closures.put(name, known);
    }
    return known;
  }

  /** {@return all entries that an entry is made of, without itself} */
  Set<String> operands(String name) {
    Set<String> operands = new LinkedHashSet<>(closure(name));
    operands.remove(name);
    return operands;
  }

  /** {@return the names of all entries that depend on an entry} */
  List<String> dependents(String name) {
    return references.keySet().stream()
        .filter(other -> !other.equals(name) && closure(other).contains(name))
        .toList();
  }

  boolean dependsOn(String name, NameClassifier meaning) {
    return closure(name).stream().map(plan::value).anyMatch(meaning::of);
  }

  boolean dependsDirectly(String name, NameClassifier meaning) {
    return references(name).stream().map(plan::value).anyMatch(meaning::of);
  }

  /** {@return whether a value is, or is made of, a peak} */
  boolean isPeak(String name) {
    return peaks.contains(name);
  }

  /**
   * {@return the machines that are planned: those of an entry, or more if a later one adds spares}
   */
  double planned(Value fleet) {
    String name = fleet.entry().name();
    String thing = fleet.quantity().dimension().thing();
    return dependents(name).stream()
        .filter(other -> operands(other).stream().allMatch(part -> isOnlyPartOf(part, name)))
        .map(other -> plan.value(other).quantity())
        .filter(count -> count.dimension().isPlain() && count.dimension().thing().equals(thing))
        .mapToDouble(Quantity::value)
        .reduce(fleet.quantity().value(), Math::max);
  }

  /** {@return whether an entry is an input, or is computed before or from a fleet} */
  private boolean isOnlyPartOf(String part, String fleet) {
    return plan.value(part).entry().isInput()
        || closure(fleet).contains(part)
        || closure(part).contains(fleet);
  }

  /** {@return the longest time over which a formula fills a store at a bandwidth, in seconds} */
  double fillingTime(Entry entry) {
    double longest = 0;
    for (Expression part : entry.formula().parts().toList()) {
      if (part instanceof Call call && call.function() == Function.STORAGE) {
        longest = Math.max(longest, value(call.arguments().get(1)).value());
      } else if (part instanceof Operation product && product.operator() == Operator.TIMES) {
        for (Expression factor : product.operands()) {
          Quantity time = value(factor);
          if (time.dimension().sameMeasures(Dimension.TIME)
              && value(entry.formula()).dimension().hasBytes()) {
            longest = Math.max(longest, time.value());
          }
        }
      }
    }
    return longest;
  }

  /**
   * Returns whether the peak of a load is known: a peak depends on the load, or has the same
   * measures and follows from the same inputs.
   */
  boolean hasPeak(String name) {
    Set<String> inputs = inputs(name);
    Dimension dimension = plan.value(name).quantity().dimension();
    return references.keySet().stream()
        .filter(other -> !plan.value(other).entry().isInput() && isPeak(other))
        .anyMatch(peak ->
            closure(peak).contains(name)
                || (plan.value(peak).quantity().dimension().sameMeasures(dimension)
                    && closure(peak).containsAll(inputs)));
  }

  private Set<String> inputs(String name) {
    Set<String> inputs = new LinkedHashSet<>(closure(name));
    inputs.removeIf(part -> !plan.value(part).entry().isInput());
    return inputs;
  }

  /** {@return whether the entry's formula asks for the size of a cache} */
  static boolean sizesCache(Entry entry) {
    return entry.formula().calls(Function.CACHE_SIZE)
        || entry.formula().calls(Function.CACHE_NODES);
  }

  /** {@return whether the entry's value is rounded to fewer digits, not up to whole machines} */
  boolean isRounded(Entry entry) {
    return isRounding(entry.formula());
  }

  private static boolean isRounding(Expression formula) {
    return formula instanceof Call call && ROUNDING.contains(call.function());
  }

  /**
   * Returns whether a formula combines a rounded part with other entries. {@code round(x * 100) /
   * 100} does not.
   */
  boolean roundsPart(Entry entry) {
    return entry
        .formula()
        .parts()
        .anyMatch(part ->
            part instanceof Operation operation
                && (isRounding(operation.left()) || isRounding(operation.right()))
                && combinesEntries(operation));
  }

  private static boolean combinesEntries(Operation operation) {
    return !operation.left().references().isEmpty() && !operation.right().references().isEmpty();
  }

  /** {@return whether an entry's formula adds an entry to others; whole machines may be added} */
  boolean adds(Entry entry, String name) {
    return sizing(plan.value(name).entry()).isEmpty()
        && entry
            .formula()
            .parts()
            .anyMatch(part ->
                part instanceof Operation sum
                    && (sum.operator() == Operator.PLUS || sum.operator() == Operator.MINUS)
                    && sum.references().contains(name)
                    && combinesEntries(sum));
  }

  /** {@return whether an entry's formula multiplies or divides the value of another} */
  boolean multiplies(Entry entry, String name) {
    return factorsOf(entry.formula(), false).containsKey(name);
  }

  /** {@return whether the entry is a number that follows from nothing} */
  boolean isStated(Entry entry) {
    return entry.formula().references().isEmpty() && sizing(entry).isEmpty();
  }

  /** {@return whether a sum is divided by a plain number} */
  boolean isMean(Entry entry) {
    return entry.formula().parts().anyMatch(this::isMean);
  }

  private boolean isMean(Expression part) {
    return part instanceof Operation quotient
        && quotient.operator() == Operator.OVER
        && quotient.left() instanceof Operation sum
        && sum.operator() == Operator.PLUS
        && value(quotient.right()).dimension().isPlain();
  }

  /** {@return whether the user's formula combines a count with a rate, size or bandwidth} */
  boolean hasLimit(Entry user, String count) {
    Dimension dimension = plan.value(user.name()).quantity().dimension();
    return multiplies(user, count) && !dimension.isPlain() && dimension.currency().isEmpty();
  }

  /**
   * Returns the inputs that multiply an entry twice or more, but none of its operands: so that only
   * the entry that adds the second factor is reported.
   */
  List<String> repeatedFactors(String name) {
    List<String> repeated = new ArrayList<>();
    factors(name)
        .forEach((input, power) -> {
          if (Math.abs(power) > 1
              && references(name).stream()
                  .noneMatch(operand -> Math.abs(factors(operand).getOrDefault(input, 0)) > 1)) {
            repeated.add(input);
          }
        });
    return repeated;
  }

  /**
   * Returns the families of prefixes among the sizes that an entry is made of. Those behind a
   * number of machines or an amount of money do not count.
   */
  Set<Prefixes> prefixes(String name) {
    Set<Prefixes> known = prefixes.get(name);
    if (known == null) {
      known = EnumSet.noneOf(Prefixes.class);
      for (Expression part : formula(name).parts().toList()) {
        if (part instanceof Literal literal) {
          known.add(literal.unit().prefixes());
        }
      }
      for (String operand : references(name)) {
        if (plan.value(operand).quantity().dimension().hasBytes()) {
          known.addAll(prefixes(operand));
        }
      }
      prefixes.put(name, known);
    }
    return known;
  }

  /** {@return the load and the limit if the entry's formula finds a number of machines} */
  Optional<Sizing> sizing(Entry entry) {
    Expression formula = entry.formula();
    boolean rounds = false;
    while (formula instanceof Call call && !call.function().isSizing()) {
      rounds |= call.function().isRounding() || call.function() == Function.WITH_SPARE_ZONE;
      if (!rounds) {
        return Optional.empty();
      }
      formula = call.arguments().get(0);
    }
    if (formula instanceof Call call) {
      return Optional.of(ofFunction(call));
    }
    String thing = plan.value(entry.name()).quantity().dimension().thing();
    return rounds || Units.isMachine(thing) || thing.equals("replica")
        ? quotient(formula)
        : Optional.empty();
  }

  private Sizing ofFunction(Call call) {
    List<Expression> arguments = call.arguments();
    Quantity load = value(arguments.get(0));
    boolean scaled =
        call.function() == Function.DATABASE_REPLICAS || call.function() == Function.CACHE_NODES;
    Expression limit = arguments.get(scaled ? 2 : 1);
    if (scaled) {
      double share = value(arguments.get(1)).value();
      load =
          load.with(load.value() * (call.function() == Function.CACHE_NODES ? share : 1 - share));
    }
    return new Sizing(load, value(limit), limit.references());
  }

  /** Finds {@code load / limit} in a product, where both have the same measures. */
  private Optional<Sizing> quotient(Expression formula) {
    if (!(formula instanceof Operation operation)) {
      return Optional.empty();
    }
    if (operation.operator() == Operator.OVER) {
      Quantity above = value(operation.left());
      Quantity below = value(operation.right());
      if (!above.dimension().isPlain() && above.dimension().sameMeasures(below.dimension())) {
        return Optional.of(new Sizing(above, below, operation.right().references()));
      }
    }
    return operation.operator() == Operator.OVER || operation.operator() == Operator.TIMES
        ? quotient(operation.left()).or(() -> quotient(operation.right()))
        : Optional.empty();
  }

  private Expression formula(String name) {
    return plan.value(name).entry().formula();
  }

  private Quantity value(Expression expression) {
    return plan.evaluate(expression);
  }

  /** {@return how often each input multiplies an entry; negative if it divides} */
  private Map<String, Integer> factors(String name) {
    Map<String, Integer> known = factors.get(name);
    if (known == null) {
      known = plan.value(name).entry().isInput() ? Map.of(name, 1) : factorsOf(formula(name), true);
      factors.put(name, known);
    }
    return known;
  }

  private Map<String, Integer> factorsOf(Expression formula, boolean isDeep) {
    return formula.accept(new Factors(isDeep));
  }

  /** Finds the factors of a product; those of a sum are the most frequent of its terms. */
  private final class Factors implements Visitor<Map<String, Integer>> {
    private final boolean isDeep;

    Factors(boolean isDeep) {
      this.isDeep = isDeep;
    }

    @Override
    public Map<String, Integer> literal(Literal literal) {
      return Map.of();
    }

    @Override
    public Map<String, Integer> reference(Reference reference) {
      return isDeep ? factors(reference.name()) : Map.of(reference.name(), 1);
    }

    @Override
    public Map<String, Integer> negation(Negation negation) {
      return negation.operand().accept(this);
    }

    @Override
    public Map<String, Integer> operation(Operation operation) {
      Map<String, Integer> left = operation.left().accept(this);
      Map<String, Integer> right = operation.right().accept(this);
      return switch (operation.operator()) {
        case TIMES -> sum(left, right, 1);
        case OVER -> sum(left, right, -1);
        case POWER -> Map.of(); // is meant
        case PLUS, MINUS -> isDeep ? most(left, right) : Map.of();
      };
    }

    @Override
    public Map<String, Integer> call(Call call) {
      Function function = call.function();
      List<Expression> arguments = call.arguments();
      Map<String, Integer> result = arguments.get(0).accept(this);
      if (function.isShare() || function.name().startsWith("QUEUE")) {
        return Map.of(); // These are not products of their arguments.
      }
      if (function.isRounding() || function == Function.WITH_SPARE_ZONE) {
        return result;
      }
      if (function == Function.MIN || function == Function.MAX) {
        for (Expression argument : arguments) {
          result = most(result, argument.accept(this));
        }
        return result;
      }
      boolean divides =
          function.isSizing()
              || function == Function.TRANSACTIONS
              || function == Function.THROUGHPUT
              || function == Function.RESPONSE_TIME;
      for (int i = 1; i < arguments.size(); i++) {
        boolean isShare =
            i == 1 && (function == Function.DATABASE_REPLICAS || function == Function.CACHE_NODES);
        result = sum(result, arguments.get(i).accept(this), divides && !isShare ? -1 : 1);
      }
      return result;
    }

    @Override
    public Map<String, Integer> bill(Bill bill) {
      return bill.quantity().accept(this);
    }

    private static Map<String, Integer> sum(
        Map<String, Integer> left, Map<String, Integer> right, int sign) {
      Map<String, Integer> result = new TreeMap<>(left);
      right.forEach((name, power) -> result.merge(name, sign * power, Integer::sum));
      return result;
    }

    private static Map<String, Integer> most(
        Map<String, Integer> left, Map<String, Integer> right) {
      Map<String, Integer> result = new TreeMap<>(left);
      right.forEach(
          (name, power) -> result.merge(name, power, (a, b) -> Math.abs(a) >= Math.abs(b) ? a : b));
      return result;
    }
  }
}
