package io.ashlar.capacity.cli;

import io.ashlar.capacity.expression.Dimension;
import io.ashlar.capacity.expression.Expression.Literal;
import io.ashlar.capacity.expression.ExpressionException;
import io.ashlar.capacity.expression.ExpressionParser;
import io.ashlar.capacity.expression.Units;
import io.ashlar.capacity.text.Numeral;
import java.math.BigDecimal;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** Reads options that have a unit, such as {@code --rate 900/s}. */
final class QuantityOption {
  static final double HOURS_OF_MONTH = 730;
  private static final Units UNITS = new Units(List.of(), HOURS_OF_MONTH * 3_600);

  private QuantityOption() {}

  /**
   * Reads a value above zero.
   *
   * @return the value in base units
   * @throws ParameterException if the text is no such value, or has no unit
   */
  static double parse(CommandLine command, String option, String text, Dimension expected) {
    Literal literal = literal(command, option, text);
    if (literal.unit().text().isEmpty()) {
      String example = text + (expected.equals(Dimension.RATE) ? "/s" : " ms");
      throw new ParameterException(
          command, option + "=" + text + " has no unit; write it as " + example);
    }
    if (!literal.unit().dimension().sameMeasures(expected) || literal.value() <= 0) {
      throw new ParameterException(
          command, option + "=" + text + " must be " + expected.describe() + " above 0");
    }
    return literal.value();
  }

  /** Reads a percentage. Its sign may be missing, unless the number could be a fraction. */
  static double percent(String text) {
    boolean hasSign = text.endsWith("%");
    BigDecimal value;
    try {
      value = Numeral.parse(hasSign ? text.substring(0, text.length() - 1) : text);
    } catch (NumberFormatException e) {
      throw new TypeConversionException("'" + text + "' is not a percentage, such as 99.9");
    }
    if (!hasSign && value.signum() > 0 && value.compareTo(BigDecimal.ONE) < 0) {
      throw new TypeConversionException(
          "'%1$s' could be a fraction or a percentage; write %2$s%% or %1$s%%"
              .formatted(text, value.movePointRight(2).toPlainString()));
    }
    return value.doubleValue();
  }

  /** Reads a whole number, such as {@code 10,000} or {@code 1M}. */
  static int count(String text) {
    try {
      return Numeral.parse(text).intValueExact();
    } catch (NumberFormatException | ArithmeticException e) {
      throw new TypeConversionException("'" + text + "' is not a whole number, such as 1,000");
    }
  }

  /** Reads any number with its unit. */
  static Literal literal(CommandLine command, String option, String text) {
    try {
      return ExpressionParser.literal(text.strip(), UNITS);
    } catch (ExpressionException e) {
      throw new ParameterException(command, option + "=" + text + ": " + e.problem());
    }
  }
}
