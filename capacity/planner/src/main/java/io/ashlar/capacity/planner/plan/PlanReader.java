package io.ashlar.capacity.planner.plan;

import io.ashlar.capacity.planner.InputFileException;
import io.ashlar.capacity.planner.expression.Dimension;
import io.ashlar.capacity.planner.expression.Expression;
import io.ashlar.capacity.planner.expression.Expression.Call;
import io.ashlar.capacity.planner.expression.Expression.Literal;
import io.ashlar.capacity.planner.expression.ExpressionException;
import io.ashlar.capacity.planner.expression.ExpressionParser;
import io.ashlar.capacity.planner.expression.SpellingSuggester;
import io.ashlar.capacity.planner.expression.Unit;
import io.ashlar.capacity.planner.expression.Units;
import io.ashlar.capacity.planner.yaml.YamlValue;
import java.math.BigDecimal;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads a model from YAML. */
public final class PlanReader {
  private static final List<String> SECTIONS =
      List.of(
          "model",
          "about",
          "features",
          "month",
          "counts",
          "inputs",
          "results",
          "costs",
          "ownership",
          "start",
          "limits",
          "summary",
          "tornado",
          "architecture",
          "charts");
  private static final List<String> ATTRIBUTES =
      List.of("value", "formula", "note", "source", "context", "allow", "distribution", "growth");
  private static final List<String> BOX_ATTRIBUTES = List.of("title", "shows", "calls");
  private static final int MAX_ENTRIES = 2_000;

  private final String file;
  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private Units units = new Units(List.of(), 0);
  private final Set<String> names = new HashSet<>();

  /** The growths that are given by the name of an input. */
  private final List<YamlValue> namedGrowths = new ArrayList<>();

  private PlanReader(String file) {
    this.file = file;
  }

  /**
   * Reads and computes a model.
   *
   * @param file its name, for messages
   * @param text its content
   * @throws InputFileException if the model is invalid; the message names file, line and value
   */
  public static Plan read(String file, String text) {
    return new PlanReader(file).read(YamlValue.parse(file, text));
  }

  private Plan read(YamlValue root) {
    Map<String, YamlValue> sections = root.map();
    sections.forEach((name, value) -> requireKnown("section", name, SECTIONS, value));
    units = new Units(texts(sections.get("counts")), month(sections.get("month")));
    YamlValue inputs = sections.get("inputs");
    YamlValue results = sections.get("results");
    YamlValue costSection = sections.get("costs");
    for (String section : List.of("inputs", "results", "costs")) {
      YamlValue entriesOfSection = sections.get(section);
      if (entriesOfSection != null) {
        collectNames(entriesOfSection);
      }
    }
    if (inputs != null) {
      readEntries(inputs, true, "Inputs");
    }
    Map<String, String> limits = limits(sections.get("limits"));
    if (results != null) {
      readEntries(results, false, "Results");
    }
    List<String> costs = costs(costSection);
    if (entries.values().stream().allMatch(Entry::isInput)) {
      throw root.error("the model has no `results`");
    }
    String ownership = textOr(sections.get("ownership"), "3 years");
    for (YamlValue growth : namedGrowths) {
      Entry rate = entries.get(growth.text());
      if (rate == null || !rate.isInput() || !rate.growth().isEmpty()) {
        throw growth.error(
            "growth: " + growth.text() + " must be an input that does not grow itself");
      }
    }
    double period = ownership(sections.get("ownership"), ownership);
    YearMonth start = start(sections.get("start"));
    Plan.Heading untitled = Plan.Heading.untitled(file, new Timeline(period, start, Map.of()));
    rejectReservedNames(
        costs.isEmpty() ? List.of(Costs.TOTAL) : List.of(Costs.MONTHLY, Costs.TOTAL));
    Plan computed = new Plan(untitled, units, entries, Plan.Sampling.DEFAULT);
    PercentageChecker.rejectMistakes(computed);
    UnitConversionChecker.rejectMistakes(computed);
    if (!costs.isEmpty()) {
      addTotals(computed, costs, ownership, period, limits.containsKey(Costs.TOTAL));
      computed = new Plan(untitled, units, entries, Plan.Sampling.DEFAULT);
    }
    YamlValue limitSection = sections.get("limits");
    if (limitSection != null) {
      limitSection
          .map()
          .forEach((name, value) -> requireKnown("entry", name, entries.keySet(), value));
    }
    Plan.Heading heading =
        new Plan.Heading(
            file,
            textOr(sections.get("model"), file),
            textOr(sections.get("about"), ""),
            texts(sections.get("features")),
            summary(sections.get("summary")),
            boxes(sections.get("architecture")),
            charts(sections.get("charts"), computed),
            entryNames(sections.get("tornado")),
            costs,
            new Timeline(period, start, limits));
    return new Plan(heading, units, entries, Plan.Sampling.DEFAULT);
  }

  private static @Nullable YearMonth start(@Nullable YamlValue value) {
    if (value == null) {
      return null;
    }
    if (!value.text().matches("\\d{4}-(0[1-9]|1[0-2])")) {
      throw value.error("start is '" + value.text() + "', must be a month, such as 2027-01");
    }
    return YearMonth.parse(value.text());
  }

  /** Reads the limits. One that is given as a value becomes an input, so that it can be set. */
  private Map<String, String> limits(@Nullable YamlValue section) {
    Map<String, String> limits = new LinkedHashMap<>();
    if (section != null) {
      section
          .map()
          .forEach((name, value) -> {
            if (value.isText() && names.contains(value.text())) {
              limits.put(name, value.text());
            } else {
              addEntry(name + "_limit", value, true, Timeline.LIMITS_GROUP);
              limits.put(name, name + "_limit");
            }
          });
    }
    return limits;
  }

  /**
   * Returns the number of monthly bills in the period. A year has twelve, however long the model's
   * month is.
   */
  private double ownership(@Nullable YamlValue where, String text) {
    try {
      Literal time = ExpressionParser.literal(text, units);
      if (time.unit().dimension().equals(Dimension.TIME) && time.value() > 0) {
        return time.value() / units.monthIn(time.unit());
      }
    } catch (ExpressionException e) {
      throw error(where, "ownership: " + e.problem());
    }
    throw error(where, "ownership is '" + text + "', must be a time, such as 3 years");
  }

  private InputFileException error(@Nullable YamlValue where, String problem) {
    return where == null ? new InputFileException(file, 1, 1, problem) : where.error(problem);
  }

  private List<String> costs(@Nullable YamlValue section) {
    Set<String> others = new HashSet<>(entries.keySet());
    if (section != null) {
      readEntries(section, false, "Costs");
    }
    return entries.keySet().stream().filter(name -> !others.contains(name)).toList();
  }

  private void rejectReservedNames(List<String> totals) {
    for (String total : totals) {
      Entry clash = entries.get(total);
      if (clash != null) {
        throw clash.error(
            file, "'" + total + "' is the name of the sum of all `costs`; rename this entry");
      }
    }
  }

  /**
   * Adds the sums of all costs as results. If the total has a limit, it is accumulated month by
   * month, so that the forecast can tell when it is reached.
   */
  private void addTotals(
      Plan computed, List<String> costs, String ownership, double periodMonths, boolean hasLimit) {
    List<String> monthly = new ArrayList<>();
    List<String> oneTimeCosts = new ArrayList<>();
    String currency = "";
    for (String name : costs) {
      Value value = computed.value(name);
      currency = value.quantity().dimension().currency();
      if (currency.isEmpty()) {
        throw value
            .entry()
            .error(
                file,
                name
                    + " is "
                    + value.quantity().dimension().describe()
                    + "; costs are amounts of money, for each month or once");
      }
      (value.quantity().dimension().isAmount() ? oneTimeCosts : monthly).add(name);
    }
    Entry last = computed.value(costs.getLast()).entry();
    if (monthly.isEmpty()) {
      monthly.add("0 " + currency + "/day");
    }
    String months = BigDecimal.valueOf(periodMonths).stripTrailingZeros().toPlainString();
    boolean grows = monthly.stream().anyMatch(computed::isGrowing);
    oneTimeCosts.add(
        0,
        computed.isGrowing() || hasLimit
            ? "accumulated(" + Costs.MONTHLY + ")"
            : Costs.MONTHLY + " * " + months + " months");
    String note = grows ? "in the first month" : "";
    addTotal(Costs.MONTHLY, String.join(" + ", monthly), currency + "/month", note, last);
    addTotal(Costs.TOTAL, String.join(" + ", oneTimeCosts), currency, "over " + ownership, last);
  }

  private void addTotal(String name, String formula, String unit, String note, Entry last) {
    try {
      entries.put(
          name,
          new Entry(
              name,
              false,
              "Total cost of ownership",
              ExpressionParser.parse(formula, units, Set.of()),
              units.parse(unit),
              note,
              "",
              false,
              Set.of(),
              null,
              "",
              last.line(),
              last.column()));
    } catch (ExpressionException e) {
      throw last.error(file, "costs: " + formula + ": " + e.problem());
    }
  }

  private Map<String, List<String>> charts(@Nullable YamlValue section, Plan computed) {
    Map<String, List<String>> charts = new LinkedHashMap<>();
    if (section != null) {
      section.map().forEach((title, list) -> charts.put(title, chart(list, computed)));
    }
    return charts;
  }

  private List<String> chart(YamlValue list, Plan computed) {
    List<String> bars = new ArrayList<>();
    for (YamlValue item : list.list()) {
      String name = entryName(item);
      if (!bars.isEmpty()
          && !dimension(computed, name).sameMeasures(dimension(computed, bars.get(0)))) {
        throw item.error(
            "a chart compares values of one kind, but "
                + name
                + " is "
                + dimension(computed, name).describe()
                + " and "
                + bars.get(0)
                + " "
                + dimension(computed, bars.get(0)).describe());
      }
      bars.add(name);
    }
    return bars;
  }

  private static Dimension dimension(Plan computed, String name) {
    return computed.value(name).quantity().dimension();
  }

  /** {@return the seconds of a month, or 0 if the model does not state them} */
  private static double month(@Nullable YamlValue month) {
    if (month == null) {
      return 0;
    }
    try {
      return Units.hoursOfMonth(month.text()) * 3_600;
    } catch (ExpressionException e) {
      throw month.error(e.index(), e.problem());
    }
  }

  private void collectNames(YamlValue section) {
    section
        .map()
        .forEach((name, value) -> {
          if (isGroup(value)) {
            collectNames(value);
          } else {
            names.add(name);
          }
        });
  }

  private void readEntries(YamlValue section, boolean isInput, String group) {
    section
        .map()
        .forEach((name, value) -> {
          if (isGroup(value)) {
            readEntries(value, isInput, name);
          } else {
            addEntry(name, value, isInput, group);
          }
        });
  }

  /** Adds an entry. A growth that is given as a value becomes an input, so that it can be set. */
  private void addEntry(String name, YamlValue value, boolean isInput, String group) {
    YamlValue growth = value.isMap() ? value.map().get("growth") : null;
    if (growth == null) {
      add(readEntry(name, value, isInput, group, ""), value);
    } else if (!isInput) {
      throw growth.error("only an input has a `growth`; results follow their inputs");
    } else if (growth.isText() && names.contains(growth.text())) {
      namedGrowths.add(growth);
      add(readEntry(name, value, true, group, growth.text()), value);
    } else if (growth.isMap() && growth.map().containsKey("growth")) {
      throw growth.error("a growth cannot grow itself; remove the inner `growth`");
    } else {
      add(readEntry(name, value, true, group, name + "_growth"), value);
      addEntry(name + "_growth", growth, true, group);
    }
  }

  private void add(Entry entry, YamlValue value) {
    Entry earlier = entries.put(entry.name(), entry);
    if (earlier != null) {
      throw value.error("'" + entry.name() + "' is already defined in line " + earlier.line());
    }
    if (entries.size() > MAX_ENTRIES) {
      throw value.error("more than " + MAX_ENTRIES + " entries");
    }
  }

  /** A map of entries is a group, whose name is a heading; a map of attributes is one entry. */
  private static boolean isGroup(YamlValue value) {
    return value.isMap() && value.map().keySet().stream().noneMatch(ATTRIBUTES::contains);
  }

  private Entry readEntry(
      String name, YamlValue value, boolean isInput, String group, String growth) {
    if (!name.matches("[A-Za-z_][A-Za-z0-9_]*") || name.equals("in")) {
      throw value.error(
          "'" + name + "' is not a name: use letters, digits and underscores, as in peak_reads");
    }
    Map<String, YamlValue> attributes = value.isMap() ? value.map() : Map.of("formula", value);
    attributes.forEach(
        (attribute, inner) -> requireKnown("attribute", attribute, ATTRIBUTES, inner));
    if (attributes.containsKey("value") && attributes.containsKey("formula")) {
      throw value.error(name + " has both a `value` and a `formula`");
    }
    YamlValue formula = attributes.getOrDefault("value", attributes.get("formula"));
    if (formula == null) {
      throw value.error(name + " has no " + (isInput ? "`value`" : "`formula`"));
    }
    String text = formula.text();
    if (text.isEmpty()) {
      throw formula.error(name + " has no value");
    }
    Unit unit = null;
    try {
      int in = text.lastIndexOf(" in ");
      if (in >= 0) {
        unit = units.parse(text.substring(in + " in ".length()));
        text = text.substring(0, in);
      }
      YamlValue distributionValue = attributes.get("distribution");
      Range range = null;
      Expression parsed;
      if (isInput) {
        InputValue input = InputValue.parse(text, distribution(distributionValue), units, names);
        parsed = input.formula();
        range = input.range();
      } else {
        parsed = ExpressionParser.parse(text, units, names);
      }
      if (distributionValue != null && !text.contains(" to ")) {
        throw distributionValue.error(
            name + " has a `distribution` but no range, such as 150 KB to 300 KB");
      }
      if (unit == null) {
        unit = InputValue.unitOf(parsed);
      } else {
        parsed = roundedIn(unit, parsed);
      }
      YamlValue context = attributes.get("context");
      return new Entry(
          name,
          isInput,
          group,
          parsed,
          unit,
          textOr(attributes.get("note"), ""),
          textOr(attributes.get("source"), ""),
          context != null && context.flag(),
          allowed(attributes.get("allow")),
          range,
          growth,
          formula.line(),
          formula.column());
    } catch (ExpressionException e) {
      throw formula.error(e.index(), name + ": " + formula.text() + ": " + e.problem());
    }
  }

  /** Makes {@code ceil(size) in GiB} round to whole GiB instead of whole bytes. */
  private static Expression roundedIn(Unit unit, Expression formula) {
    if (formula instanceof Call call
        && call.function().lacksStep(call.arguments().size())
        && !(unit.dimension().isPlain() && unit.factor() == 1)) {
      List<Expression> arguments = new ArrayList<>(call.arguments());
      arguments.add(new Literal(unit.factor(), unit, Unit.join("1", unit.text())));
      return new Call(call.function(), List.copyOf(arguments));
    }
    return formula;
  }

  private static Range.Distribution distribution(@Nullable YamlValue value) {
    if (value == null) {
      return Range.Distribution.LOGNORMAL;
    }
    List<String> known = List.of("lognormal", "normal", "uniform");
    if (!known.contains(value.text())) {
      throw value.error("distribution is '" + value.text() + "', must be one of " + known);
    }
    return Range.Distribution.valueOf(value.text().toUpperCase(Locale.ROOT));
  }

  private static Set<String> allowed(@Nullable YamlValue value) {
    Set<String> rules = new HashSet<>();
    if (value != null) {
      for (YamlValue rule : value.list()) {
        requireKnown("rule", rule.text(), List.of(UnitConversionChecker.DOUBLE_CONVERSION), rule);
        rules.add(rule.text());
      }
    }
    return rules;
  }

  private List<String> summary(@Nullable YamlValue value) {
    if (value == null) {
      return entries.values().stream().filter(entry -> !entry.isInput()).map(Entry::name).toList();
    }
    return entryNames(value);
  }

  private List<String> entryNames(@Nullable YamlValue value) {
    return value == null ? List.of() : value.list().stream().map(this::entryName).toList();
  }

  private List<DiagramComponent> boxes(@Nullable YamlValue section) {
    List<DiagramComponent> boxes = new ArrayList<>();
    if (section == null) {
      return boxes;
    }
    Map<String, YamlValue> all = section.map();
    all.forEach((name, value) -> {
      Map<String, YamlValue> attributes = value.map();
      attributes.forEach((key, inner) -> requireKnown("attribute", key, BOX_ATTRIBUTES, inner));
      List<String> shows = new ArrayList<>();
      YamlValue shown = attributes.get("shows");
      if (shown != null) {
        shown.list().forEach(entry -> shows.add(entryName(entry)));
      }
      boxes.add(
          new DiagramComponent(
              name,
              textOr(attributes.get("title"), name),
              shows,
              targets(attributes.get("calls"), all.keySet()),
              value.line()));
    });
    return boxes;
  }

  private Map<String, String> targets(@Nullable YamlValue calls, Set<String> boxes) {
    Map<String, String> targets = new LinkedHashMap<>();
    if (calls == null) {
      return targets;
    }
    if (calls.isMap()) {
      calls
          .map()
          .forEach((box, label) -> {
            requireKnown("box", box, boxes, label);
            targets.put(box, entryName(label));
          });
    } else {
      for (YamlValue box : calls.list()) {
        requireKnown("box", box.text(), boxes, box);
        targets.put(box.text(), "");
      }
    }
    return targets;
  }

  private String entryName(YamlValue value) {
    requireKnown("entry", value.text(), entries.keySet(), value);
    return value.text();
  }

  private static void requireKnown(
      String kind, String word, Collection<String> known, YamlValue where) {

    if (!known.contains(word)) {
      throw where.error(
          "unknown " + kind + " '" + word + "'" + SpellingSuggester.suggestion(word, known));
    }
  }

  private static List<String> texts(@Nullable YamlValue value) {
    return value == null ? List.of() : value.list().stream().map(YamlValue::text).toList();
  }

  private static String textOr(@Nullable YamlValue value, String otherwise) {
    return value == null ? otherwise : value.text();
  }
}
