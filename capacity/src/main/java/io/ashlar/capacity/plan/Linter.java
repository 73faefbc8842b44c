package io.ashlar.capacity.plan;

import io.ashlar.capacity.LintFinding;
import io.ashlar.capacity.LintRule;
import io.ashlar.capacity.Percent;
import io.ashlar.capacity.expression.Dimension;
import io.ashlar.capacity.expression.Quantity;
import io.ashlar.capacity.expression.Unit.Prefixes;
import io.ashlar.capacity.expression.Units;
import io.ashlar.capacity.text.NumberFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;

/**
 * Finds likely mistakes in a model.
 *
 * <p>The rules look at formulas, dimensions and values. Where those are not enough, the rules also
 * use entry names; see {@link NameClassifier}. {@code docs/design.md} lists the words.
 */
public final class Linter {
  /** The utilization above which a fleet has no headroom for a failure or a wrong estimate. */
  private static final double MAX_UTILIZATION = 0.9;

  /** In a smaller fleet, rounding up to whole machines decides the utilization. */
  private static final int MIN_FLEET = 10;

  /** A store that fills faster than in half a year is nearly full for the whole period. */
  private static final double MIN_FILLING_SECONDS = 180 * 86_400;

  private static final double SAME = 0.01;

  /** A cache with more replicas of the data than this is made of something else. */
  private static final double MAX_REPLICAS = 10;

  private final Plan plan;
  private final Map<String, Value> values;
  private final DependencyAnalyzer structure;
  private final UnitConversionChecker conversions;
  private final List<LintFinding> findings = new ArrayList<>();

  private Linter(Plan plan) {
    this.plan = plan;
    this.values = plan.values();
    this.structure = new DependencyAnalyzer(plan);
    this.conversions = new UnitConversionChecker(plan);
  }

  /** {@return the findings in file order} */
  public static List<LintFinding> check(Plan plan) {
    Linter linter = new Linter(plan);
    for (Value value : plan.values().values()) {
      linter.check(value);
    }
    linter.findings.sort(
        Comparator.comparingInt(LintFinding::line).thenComparing(LintFinding::rule));
    return List.copyOf(linter.findings);
  }

  private void check(Value value) {
    if (value.entry().isInput()) {
      unusedInput(value);
      ratioContradiction(value);
    } else {
      earlyRounding(value);
      missingPeak(value);
      doubleFactor(value);
      mixedUnits(value);
      averagedPercentiles(value);
      cacheForAllData(value);
      storageBilledEarly(value);
      structure.sizing(value.entry()).ifPresent(sizing -> checkSizing(value, sizing));
    }
    conversions
        .in(value.entry())
        .ifPresent(found -> add(LintRule.DOUBLE_CONVERSION, value, found.describe()));
    undefinedCapacity(value);
    peakBelowMean(value);
  }

  private void checkSizing(Value value, DependencyAnalyzer.Sizing sizing) {
    int before = findings.size();
    meanForPeak(value, sizing);
    cacheIgnored(value, sizing);
    utilization(value, sizing);
    // Headroom means nothing while the load itself is in doubt.
    if (findings.size() == before && sizing.load().dimension().sameMeasures(Dimension.RATE)) {
      headroom(value, sizing);
    }
  }

  private void headroom(Value value, DependencyAnalyzer.Sizing sizing) {
    double machines = structure.planned(value);
    double used = sizing.load().value() / sizing.limit().value() / machines;
    String fleet = value.entry().name() + " = " + value.shown().text();
    boolean hasTarget = structure.dependsOn(value.entry().name(), NameClassifier.TARGET);
    if (machines >= MIN_FLEET && used > MAX_UTILIZATION && !hasTarget) {
      add(
          LintRule.NO_HEADROOM,
          value,
          ("%s run at %s utilization, without a spare machine or zone: give a target utilization,"
                  + " such as 70 %%, and use with_spare_zone")
              .formatted(fleet, new Percent(used)));
      return;
    }
    OptionalDouble zones =
        values.values().stream()
            .filter(input -> input.entry().isInput() && NameClassifier.ZONES.of(input))
            .mapToDouble(input -> input.quantity().value())
            .findFirst();
    // A primary fails over to a replica, so spare primaries would not help.
    if (zones.isPresent() && machines > 0 && !isAbout(NameClassifier.WRITES, value, sizing)) {
      double afterLoss = used * zones.getAsDouble() / (zones.getAsDouble() - 1);
      if (afterLoss > 1 + 1e-9) {
        add(
            LintRule.NO_SPARE_ZONE,
            value,
            "%s would need %s of their limit after the loss of one of %s zones: use with_spare_zone"
                .formatted(
                    fleet, new Percent(afterLoss), NumberFormatter.number(zones.getAsDouble())));
      }
    }
  }

  private void storageBilledEarly(Value cost) {
    String name = cost.entry().name();
    if (!plan.heading().costs().contains(name) || cost.quantity().dimension().isAmount()) {
      return;
    }
    List<Entry> stores = new ArrayList<>(List.of(cost.entry()));
    // Machines are bought ahead, so the search does not continue behind a number of them.
    Deque<String> open = new ArrayDeque<>(structure.references(name));
    Set<String> seen = new HashSet<>();
    while (!open.isEmpty()) {
      Value operand = plan.value(open.remove());
      if (!operand.quantity().dimension().isPlain() && seen.add(operand.entry().name())) {
        stores.add(operand.entry());
        open.addAll(structure.references(operand.entry().name()));
      }
    }
    for (Entry store : stores) {
      double time = structure.fillingTime(store);
      if (time >= MIN_FILLING_SECONDS) {
        add(
            LintRule.STORAGE_BILLED_EARLY,
            cost,
            "%s bills %s from the first month, but it takes %s to fill: use accumulated(rate, kept)"
                .formatted(name, store.name(), NumberFormatter.seconds(time)));
        return;
      }
    }
  }

  /** {@return whether the name of a fleet, or of its limit, has a meaning} */
  private boolean isAbout(NameClassifier meaning, Value fleet, DependencyAnalyzer.Sizing sizing) {
    return meaning.of(fleet) || sizing.limitNames().stream().map(plan::value).anyMatch(meaning::of);
  }

  /** {@return whether an input is the growth or the limit of an entry} */
  private boolean isPartOfForecast(String name) {
    return plan.heading().timeline().limits().containsValue(name)
        || values.values().stream().anyMatch(other -> other.entry().growth().equals(name));
  }

  private void unusedInput(Value value) {
    Entry entry = value.entry();
    if (!entry.isContext()
        && structure.users(entry.name()).isEmpty()
        && !isPartOfForecast(entry.name())) {
      add(
          LintRule.UNUSED_INPUT,
          value,
          "no result uses "
              + entry.name()
              + ": use it, delete it, or mark it with `context: true`");
    }
  }

  private void earlyRounding(Value value) {
    String name = value.entry().name();
    if (structure.roundsPart(value.entry())) {
      add(
          LintRule.EARLY_ROUNDING,
          value,
          name + " rounds a part of its formula: round the result only");
    }
    if (!structure.isRounded(value.entry())) {
      return;
    }
    structure.users(name).stream()
        .filter(user -> structure.multiplies(user, name) || structure.adds(user, name))
        .findFirst()
        .ifPresent(user ->
            add(
                LintRule.EARLY_ROUNDING,
                value,
                name
                    + " is rounded to "
                    + value.shown().text()
                    + " before "
                    + user.name()
                    + " (line "
                    + user.line()
                    + ") uses it: round the last result only"));
  }

  private void missingPeak(Value value) {
    String name = value.entry().name();
    if (!isLoad(value) || structure.isPeak(name) || NameClassifier.MAXIMUM.of(value)) {
      return;
    }
    if (!structure.hasPeak(name)) {
      add(
          LintRule.MISSING_PEAK,
          value,
          name
              + " is an average, "
              + value.shown().text()
              + ", and no result has its peak: multiply it by a peak factor, or call it"
              + " peak_... if it is one");
    }
  }

  /** Finds a peak factor that makes the peak lower than the average. */
  private void peakBelowMean(Value value) {
    String name = value.entry().name();
    if (NameClassifier.PEAK.of(value)
        && NameClassifier.FACTOR.of(value)
        && value.quantity().value() < 1) {
      add(
          LintRule.MISSING_PEAK,
          value,
          name
              + " is "
              + value.shown().text()
              + ", so that the peak is lower than the average: a peak factor is at least 1");
    }
  }

  /** {@return whether the value is shown per second, as loads of machines and links are} */
  private static boolean isLoad(Value value) {
    Dimension dimension = value.quantity().dimension();
    String unit = value.shown().unit();
    return (dimension.sameMeasures(Dimension.RATE) || dimension.sameMeasures(Dimension.BANDWIDTH))
        && (unit.endsWith("/s") || unit.endsWith("ps") || unit.endsWith("PS"));
  }

  private void meanForPeak(Value value, DependencyAnalyzer.Sizing sizing) {
    Dimension load = sizing.load().dimension();
    boolean isRate = load.sameMeasures(Dimension.RATE) || load.sameMeasures(Dimension.BANDWIDTH);
    boolean hasPeak = values.keySet().stream().anyMatch(structure::isPeak);
    if (isRate && hasPeak && !structure.isPeak(value.entry().name())) {
      add(
          LintRule.MEAN_FOR_PEAK,
          value,
          value.entry().name()
              + " = "
              + value.shown().text()
              + " is sized for the average load; size it for the peak");
    }
  }

  private void cacheIgnored(Value value, DependencyAnalyzer.Sizing sizing) {
    Entry entry = value.entry();
    boolean hasCache = values.values().stream().anyMatch(NameClassifier.CACHE::of);
    if (hasCache
        && sizing.load().dimension().sameMeasures(Dimension.RATE)
        && isAbout(NameClassifier.DATABASE, value, sizing)
        && !isAbout(NameClassifier.WRITES, value, sizing)
        && !structure.dependsOn(entry.name(), NameClassifier.HIT)) {
      add(
          LintRule.CACHE_IGNORED,
          value,
          entry.name()
              + " = "
              + value.shown().text()
              + " is sized for all reads, although the model has a cache: multiply the load by"
              + " (1 - hit ratio)");
    }
  }

  /** Reports the first of several entries that size the same cache. */
  private void cacheForAllData(Value value) {
    Entry entry = value.entry();
    Optional<DependencyAnalyzer.Sizing> sizing = structure.sizing(entry);
    Quantity held = sizing.map(DependencyAnalyzer.Sizing::load).orElse(value.quantity());
    List<String> limit = sizing.map(DependencyAnalyzer.Sizing::limitNames).orElse(List.of());
    boolean isCache =
        isCache(entry.name())
            || limit.stream().anyMatch(this::isCache)
            || DependencyAnalyzer.sizesCache(entry);
    if (!isCache
        || !held.dimension().sameMeasures(Dimension.BYTES)
        || structure.references(entry.name()).stream()
            .anyMatch(name ->
                isCache(name) && !limit.contains(name) && !plan.value(name).entry().isInput())) {
      return;
    }
    structure.operands(entry.name()).stream()
        .map(plan::value)
        .filter(Linter::isAllData)
        .max(Comparator.comparingDouble(data -> data.quantity().value()))
        .filter(data -> {
          double copies = held.value() / data.quantity().value();
          return copies >= 1 - 1e-9 && copies <= MAX_REPLICAS;
        })
        .ifPresent(data ->
            add(
                LintRule.CACHE_FOR_ALL_DATA,
                value,
                entry.name()
                    + " = "
                    + value.shown().text()
                    + " holds all of "
                    + data.entry().name()
                    + " ("
                    + data.shown().text()
                    + "): multiply it by the share that most requests are about"));
  }

  private boolean isCache(String name) {
    return NameClassifier.CACHE.of(plan.value(name));
  }

  private static boolean isAllData(Value value) {
    return NameClassifier.ALL_DATA.of(value)
        && !NameClassifier.HOT.of(value)
        && !NameClassifier.CACHE.of(value);
  }

  private void undefinedCapacity(Value value) {
    Entry entry = value.entry();
    String thing = value.quantity().dimension().thing();
    if (!entry.isContext()
        && Units.isMachine(thing)
        && !isPartOfForecast(entry.name())
        && structure.isStated(entry)
        && structure.users(entry.name()).stream()
            .noneMatch(user -> structure.hasLimit(user, entry.name()))) {
      add(
          LintRule.UNDEFINED_CAPACITY,
          value,
          entry.name()
              + " is stated as "
              + value.shown().text()
              + ", but not what one "
              + thing
              + " can do: divide a load by the limit of one "
              + thing);
    }
  }

  private void ratioContradiction(Value value) {
    Dimension ratio = value.quantity().dimension();
    if (!ratio.isPlain() || ratio.counts().size() != 2) {
      return;
    }
    for (Value above : values.values()) {
      for (Value below : values.values()) {
        if (above.entry().isInput()
            && below.entry().isInput()
            && !above.equals(value)
            && !below.equals(value)
            && below.quantity().value() > 0
            && above.quantity().dimension().over(below.quantity().dimension()).equals(ratio)) {
          double actual = above.quantity().value() / below.quantity().value();
          if (Math.abs(actual - value.quantity().value()) > SAME * actual) {
            add(
                LintRule.RATIO_CONTRADICTION,
                value,
                value.entry().name()
                    + " is stated as "
                    + NumberFormatter.number(value.quantity().value())
                    + ", but "
                    + above.entry().name()
                    + " / "
                    + below.entry().name()
                    + " is "
                    + NumberFormatter.number(actual));
          }
        }
      }
    }
  }

  private void doubleFactor(Value value) {
    String name = value.entry().name();
    for (String input : structure.repeatedFactors(name)) {
      add(
          LintRule.DOUBLE_FACTOR,
          value,
          name
              + " multiplies by "
              + input
              + " ("
              + plan.value(input).shown().text()
              + ") twice: once itself and once through its operands");
    }
  }

  private void mixedUnits(Value value) {
    String name = value.entry().name();
    Set<Prefixes> mixed = Set.of(Prefixes.DECIMAL, Prefixes.BINARY);
    if (structure.prefixes(name).containsAll(mixed)
        && structure.references(name).stream()
            .noneMatch(operand -> structure.prefixes(operand).containsAll(mixed))) {
      add(
          LintRule.MIXED_UNITS,
          value,
          name
              + " combines decimal sizes (GB) and binary ones (GiB), which differ by 7 % and"
              + " more: they are converted, but check that both are meant");
    }
  }

  private void averagedPercentiles(Value value) {
    Entry entry = value.entry();
    List<String> percentiles =
        entry.formula().references().stream()
            .filter(name -> NameClassifier.PERCENTILE.of(plan.value(name)))
            .toList();
    if (percentiles.size() > 1 && structure.isMean(entry)) {
      add(
          LintRule.AVERAGED_PERCENTILES,
          value,
          entry.name()
              + " is the mean of "
              + String.join(" and ", percentiles)
              + ", which is no percentile: join the samples, or their histograms, and read it there");
    }
  }

  private void utilization(Value value, DependencyAnalyzer.Sizing sizing) {
    if (!sizing.load().dimension().sameMeasures(Dimension.RATE) || value.quantity().value() <= 0) {
      return;
    }
    double used = sizing.load().value() / sizing.limit().value() / value.quantity().value();
    double target =
        values.values().stream()
            .filter(input -> input.entry().isInput() && NameClassifier.TARGET.of(input))
            .mapToDouble(input -> input.quantity().value())
            .min()
            .orElse(1);
    boolean keptLater =
        structure.dependents(value.entry().name()).stream()
            .anyMatch(user -> structure.dependsDirectly(user, NameClassifier.TARGET));
    if (used > target * (1 + 1e-9) && !keptLater) {
      add(
          LintRule.UTILIZATION,
          value,
          value.entry().name()
              + " = "
              + value.shown().text()
              + " are used to "
              + NumberFormatter.number(used * 100)
              + " % at this load, above the target of "
              + NumberFormatter.number(target * 100)
              + " %");
    }
  }

  private void add(LintRule rule, Value value, String message) {
    Entry entry = value.entry();
    if (!entry.allowed().contains(rule.title())) {
      findings.add(
          new LintFinding(rule, plan.heading().file(), entry.line(), entry.name(), message));
    }
  }
}
