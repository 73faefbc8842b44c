package io.ashlar.capacity.planner.plan;

import io.ashlar.capacity.internal.NumberFormatter;
import io.ashlar.capacity.planner.expression.Dimension;
import io.ashlar.capacity.planner.expression.Expression;
import io.ashlar.capacity.planner.expression.Expression.Literal;
import io.ashlar.capacity.planner.expression.Expression.Operation;
import io.ashlar.capacity.planner.expression.ExpressionException;
import io.ashlar.capacity.planner.expression.ExpressionParser;
import io.ashlar.capacity.planner.expression.Operator;
import io.ashlar.capacity.planner.expression.Unit;
import io.ashlar.capacity.planner.expression.Units;
import io.ashlar.capacity.planner.text.Numeral;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The value of an input: a number, a formula of numbers, or a range.
 *
 * @param formula the value; the median of a range
 * @param unit its unit as written, or null
 * @param range its uncertainty, or null
 */
record InputValue(Expression formula, @Nullable Unit unit, @Nullable Range range) {
  private static final String RANGE_SEPARATOR = " to ";

  /**
   * Reads a value.
   *
   * @throws ExpressionException if it is invalid
   */
  static InputValue parse(
      String text, Range.Distribution distribution, Units units, Set<String> names) {
    int separatorIndex = text.indexOf(RANGE_SEPARATOR);
    if (separatorIndex >= 0) {
      return range(text, separatorIndex, distribution, units);
    }
    Expression formula = ExpressionParser.parse(text, units, names);
    // Reject a subtraction that was probably meant as a range, such as "150-300 KB".
    if (formula instanceof Operation difference
        && difference.operator() == Operator.MINUS
        && difference.left() instanceof Literal left
        && difference.right() instanceof Literal right
        && (left.value() < right.value()
            || !text.contains(" -")
            || (unitOf(left) == null && unitOf(right) != null))) {
      throw new ExpressionException(
          "this is a subtraction; write a range as "
              + left.text()
              + RANGE_SEPARATOR
              + right.text());
    }
    return new InputValue(formula, unitOf(formula), null);
  }

  /**
   * Reads a new value of an input. A value without a unit inherits the input's unit. It is rejected
   * if that would be ambiguous, for example for a percentage.
   */
  static InputValue replacing(Entry input, String text, Units units, Set<String> names) {
    Range previousRange = input.range();
    Range.Distribution distribution =
        previousRange == null ? Range.Distribution.LOGNORMAL : previousRange.distribution();
    InputValue value = parse(text, distribution, units, names);
    Unit unit = input.unit();
    if (unit == null || value.unit != null) {
      return value;
    }
    if (!(value.formula instanceof Literal number)) {
      return value;
    }
    Unit written = unitOf(input.formula());
    if (written != null && !written.equals(unit)) {
      throw new ExpressionException(
          "could be in " + written.text() + " or in " + unit.text() + "; write it with its unit");
    }
    String withUnit = Unit.join(text, unit.text());
    if (isInPercent(unit) && number.value() != 0) {
      throw new ExpressionException(
          "could be a fraction or a percentage; write it with its unit, as in "
              + Unit.join(
                  number.value() <= 1 ? NumberFormatter.percent(100 * number.value()) : text,
                  unit.text()));
    }
    Numeral numeral =
        Numeral.at(
            text,
            text.contains(RANGE_SEPARATOR)
                ? text.indexOf(RANGE_SEPARATOR) + RANGE_SEPARATOR.length()
                : 0);
    if (numeral != null
        && numeral.hasMultiplier()
        && (unit.dimension().hasBytes() || unit.dimension().sameMeasures(Dimension.TIME))) {
      throw new ExpressionException("would be " + withUnit + "; write it with its unit");
    }
    if (Numeral.multiplierAt(unit.text(), 0) != null || Numeral.at(unit.text(), 0) != null) {
      return value;
    }
    return parse(withUnit, distribution, units, names);
  }

  private static InputValue range(
      String text, int separatorIndex, Range.Distribution distribution, Units units) {
    String lowText = text.substring(0, separatorIndex).strip();
    String highText = text.substring(separatorIndex + RANGE_SEPARATOR.length()).strip();
    Literal first = ExpressionParser.literal(lowText, units);
    Literal last;
    try {
      last = ExpressionParser.literal(highText, units);
    } catch (ExpressionException e) {
      throw new ExpressionException(
          e.problem(), separatorIndex + RANGE_SEPARATOR.length() + e.index());
    }
    Unit unit = last.unit();
    double low = first.value();
    if (first.unit().text().isEmpty()) {
      low *= unit.factor() * sharedMultiplier(lowText, highText);
    } else if (unit.text().isEmpty() || !first.unit().dimension().sameMeasures(unit.dimension())) {
      throw new ExpressionException("both ends of a range need the same kind of unit");
    } else if (isInPercent(unit)
        && unit.dimension().sameMeasures(Dimension.RATE)
        && first.unit().factor() != unit.factor()) {
      throw new ExpressionException(
          "percentages compound, so both ends of this range need the same period");
    }
    double high = last.value();
    if (low > high) {
      throw new ExpressionException("a range begins with its lower end");
    }
    if (low == 0 && distribution == Range.Distribution.LOGNORMAL) {
      throw new ExpressionException(
          "a lognormal range begins above 0; raise it, or add `distribution: uniform`");
    }
    double cap = unit.isPercent() && high <= 1 ? 1 : Double.POSITIVE_INFINITY;
    Range range = new Range(low, high, distribution, cap);
    return new InputValue(
        new Literal(range.median(), unit, text),
        unit.text().isEmpty() ? null : unit,
        low < high ? range : null);
  }

  /** {@return whether the unit is a percentage, or a percentage per period} */
  private static boolean isInPercent(Unit unit) {
    return unit.text().startsWith("%") || unit.text().startsWith("percent");
  }

  /**
   * Returns the multiplier that the lower end of a range inherits from the upper end: a million for
   * "1 to 2 million", and 1 for "500 to 2k" or "800k to 2M".
   */
  private static double sharedMultiplier(String lowText, String highText) {
    Numeral low = Objects.requireNonNull(Numeral.at(lowText, 0));
    Numeral high = Objects.requireNonNull(Numeral.at(highText, 0));
    boolean isShared = !low.hasMultiplier() && low.digits().compareTo(high.digits()) <= 0;
    return isShared ? high.multiplier().doubleValue() : 1;
  }

  /** {@return the unit of a value that is written as one number, or null} */
  static @Nullable Unit unitOf(Expression formula) {
    return formula instanceof Literal literal && !literal.unit().text().isEmpty()
        ? literal.unit()
        : null;
  }
}
