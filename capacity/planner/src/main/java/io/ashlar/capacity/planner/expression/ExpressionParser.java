package io.ashlar.capacity.planner.expression;

import io.ashlar.capacity.planner.expression.Expression.Call;
import io.ashlar.capacity.planner.expression.Expression.Literal;
import io.ashlar.capacity.planner.expression.Expression.Negation;
import io.ashlar.capacity.planner.expression.Expression.Operation;
import io.ashlar.capacity.planner.expression.Expression.Reference;
import io.ashlar.capacity.planner.text.Numeral;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads formulas by recursive descent.
 *
 * <pre>
 * sum     = product { (+ | -) product }
 * product = signed { (* | /) signed }
 * signed  = [ - ] power
 * power   = operand [ ^ signed ]
 * operand = number [ unit ] | name | function ( sum { , sum } ) | ( sum )
 * </pre>
 *
 * <p>A unit follows its number, and its slashes have no blanks around them: {@code 100 GB/day} and
 * {@code 100/s} are literals, {@code total / days} is a division. {@code 1/copies} is also a
 * division if the model has an entry named {@code copies}. The word {@code per} equals a slash, and
 * a hyphen multiplies units: {@code 0.20 USD per million calls}, {@code 400,000 GB-seconds}.
 */
public final class ExpressionParser {
  private static final int MAX_DEPTH = 100;

  /** Bounds the depth of the tree, which visitors descend recursively. */
  private static final int MAX_OPERANDS = 500;

  private static final Pattern WORD = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final Pattern UNIT_WORD = Pattern.compile("(?!(?:in|to|per)\\b)\\p{L}+|%");
  private static final Pattern PER = Pattern.compile("\\h*per\\h+");

  /** A word that is neither the start of a longer name nor a function, as {@code min} could be. */
  private static final Pattern PLAIN_WORD = Pattern.compile("\\p{L}++(?![0-9_]|\\s*\\()");

  /** A comma that could separate arguments as well as thousands. No argument begins with 0. */
  private static final Pattern AMBIGUOUS_COMMA = Pattern.compile(",[1-9]");

  private final String text;
  private final Units units;
  private final Set<String> names;
  private int position;
  private int depth;
  private int callDepth;
  private int operandCount;

  private ExpressionParser(String text, Units units, Set<String> names) {
    this.text = text;
    this.units = units;
    this.names = names;
  }

  /**
   * Reads a formula.
   *
   * @param names the entries of the model, for messages about names that are also units
   * @throws ExpressionException if it is not well formed
   */
  public static Expression parse(String text, Units units, Set<String> names) {
    if (text.contains("+-")) {
      throw new ExpressionException(
          "+- is not a tolerance; write a range with both ends, as in 80 GB to 120 GB",
          text.indexOf("+-"));
    }
    ExpressionParser parser = new ExpressionParser(text, units, names);
    Expression result = parser.sum();
    parser.skipWhitespace();
    if (parser.position < text.length()) {
      throw parser.unexpected();
    }
    return result;
  }

  /**
   * Reads a text that is one number with an optional unit, such as the length of a month.
   *
   * @throws ExpressionException if any part of the text is neither
   */
  public static Literal literal(String text, Units units) {
    Numeral numeral = Numeral.at(text, 0);
    if (numeral == null) {
      throw new ExpressionException(
          "expected a number that is not negative, with its unit" + hint(text));
    }
    try {
      Unit unit = units.after(text.substring(numeral.end()));
      double value = numeral.value().doubleValue() * unit.factor();
      if (Double.isInfinite(value)) {
        throw new ExpressionException("the value is too large");
      }
      return new Literal(value, unit, text);
    } catch (ExpressionException e) {
      throw new ExpressionException(e.problem(), numeral.end());
    }
  }

  private Expression sum() {
    if (++depth > MAX_DEPTH) {
      throw new ExpressionException("more than " + MAX_DEPTH + " nested parentheses", position);
    }
    Expression left = product();
    while (true) {
      if (tryConsume('+')) {
        left = new Operation(Operator.PLUS, left, product());
      } else if (tryConsume('-')) {
        left = new Operation(Operator.MINUS, left, product());
      } else {
        depth--;
        return left;
      }
    }
  }

  private Expression product() {
    Expression left = signed();
    while (true) {
      if (tryConsume('*') || tryConsume('×')) {
        left = new Operation(Operator.TIMES, left, signed());
      } else if (tryConsume('/')) {
        left = new Operation(Operator.OVER, left, signed());
      } else {
        return left;
      }
    }
  }

  private Expression signed() {
    boolean negative = false;
    while (tryConsume('-')) {
      negative = !negative;
    }
    Expression operand = power();
    return negative ? new Negation(operand) : operand;
  }

  private Expression power() {
    Expression base = operand();
    if (!tryConsume('^')) {
      return base;
    }
    boolean negative = tryConsume('-');
    Expression exponent = operand();
    return new Operation(Operator.POWER, base, negative ? new Negation(exponent) : exponent);
  }

  private Expression operand() {
    skipWhitespace();
    if (++operandCount > MAX_OPERANDS) {
      throw new ExpressionException("more than " + MAX_OPERANDS + " operands", position);
    }
    if (tryConsume('(')) {
      Expression inner = sum();
      expect(')');
      return inner;
    }
    Numeral numeral = Numeral.at(text, position);
    if (numeral != null) {
      return number(numeral);
    }
    Matcher word = matcherAtPosition(WORD);
    if (!word.lookingAt()) {
      throw position < text.length()
          ? unexpected()
          : new ExpressionException("'" + text + "' ends where a value is expected", position);
    }
    position = word.end();
    return tryConsume('(') ? call(word.group(), word.start()) : new Reference(word.group());
  }

  private Expression call(String name, int start) {
    callDepth++;
    Function function = Function.named(name);
    if (function == null) {
      throw new ExpressionException(
          "unknown function '" + name + "'" + SpellingSuggester.suggestion(name, Function.names()),
          start);
    }
    List<Expression> arguments = new ArrayList<>();
    do {
      arguments.add(sum());
    } while (tryConsume(','));
    expect(')');
    callDepth--;
    function.checkCount(arguments.size(), start);
    if (function == Function.ACCUMULATED && !(arguments.get(0) instanceof Reference)) {
      throw new ExpressionException("accumulated: rate must be the name of an entry", start);
    }
    return new Call(function, List.copyOf(arguments));
  }

  private Expression number(Numeral numeral) {
    int start = position;
    position = numeral.end();
    if (callDepth > 0) {
      checkCommas(start);
    }
    int unitStart = position;
    skipUnit();
    try {
      Unit unit = units.after(text.substring(unitStart, position));
      return new Literal(
          numeral.value().doubleValue() * unit.factor(), unit, text.substring(start, position));
    } catch (ExpressionException e) {
      throw new ExpressionException(e.problem(), unitStart + (isAt(unitStart, ' ') ? 1 : 0));
    }
  }

  /** Rejects a number in an argument list whose commas could also separate arguments. */
  private void checkCommas(int start) {
    String number = text.substring(start, position);
    if (AMBIGUOUS_COMMA.matcher(number).find()) {
      throw new ExpressionException(
          "'%s' could be one argument or several: write %s or %s"
              .formatted(number, number.replace(',', '_'), number.replace(",", ", ")),
          start);
    }
    if (isAt(start - 1, ',') && number.matches("0\\d.*")) {
      throw new ExpressionException(
          "',"
              + number
              + "' is not an argument: write decimals with a point and thousands as 1_000",
          start);
    }
  }

  /** Advances to the end of the unit that follows a number, if there is one. */
  private void skipUnit() {
    boolean hasWord = skipWords();
    while (true) {
      Matcher per = matcherAtPosition(PER);
      if (per.lookingAt()) {
        position = per.end();
        Numeral count = Numeral.at(text, position);
        position = count == null ? position : count.end();
      } else if (isAt(position, '/') && isUnitAfter('/', hasWord)) {
        position++;
      } else {
        return;
      }
      Numeral multiplier = Numeral.multiplierAt(text, position);
      position = multiplier == null ? position : multiplier.end();
      skipWords();
      hasWord = true;
    }
  }

  /** Advances over a word or a product of words, such as {@code GB-seconds}. */
  private boolean skipWords() {
    int before = position;
    skipWhitespace();
    Matcher word = matcherAtPosition(UNIT_WORD);
    if (!word.lookingAt()) {
      position = before;
      return false;
    }
    position = word.end();
    while (isAt(position, '-') && isUnitAfter('-', true)) {
      Matcher next = PLAIN_WORD.matcher(text).region(position + 1, text.length());
      position = next.lookingAt() ? next.end() : position + 1;
    }
    return true;
  }

  /** {@return whether the sign at the position continues a unit rather than being an operator} */
  private boolean isUnitAfter(char sign, boolean followsUnit) {
    Matcher name = WORD.matcher(text).region(position + 1, text.length());
    Matcher word = PLAIN_WORD.matcher(text).region(position + 1, text.length());
    boolean isUnit = word.lookingAt() && units.isUnit(word.group());
    if (name.lookingAt() && names.contains(name.group())) {
      if (followsUnit && (sign == '/' || isUnit)) {
        throw new ExpressionException(
            "'%1$s%2$s' could be a unit or the entry '%2$s': write ' %1$s %2$s' to %3$s the entry"
                .formatted(sign, name.group(), sign == '/' ? "divide by" : "subtract"),
            position);
      }
      return false;
    }
    return isUnit || (followsUnit && sign == '/' && word.lookingAt());
  }

  private boolean isAt(int index, char symbol) {
    return index >= 0 && index < text.length() && text.charAt(index) == symbol;
  }

  private ExpressionException unexpected() {
    String rest = text.substring(position);
    String hint = hint(rest);
    if (hint.isEmpty() && text.substring(0, position).matches("(?s).*\\d\\h*B\\h+")) {
      hint = "; B is a byte: write billion or bn";
    }
    return new ExpressionException("unexpected '" + rest + "'" + hint, position);
  }

  /** {@return advice for text that cannot be read, or an empty string} */
  static String hint(String rest) {
    if (rest.matches("(?s)[$€£¥].*")) {
      return "; write money as 5 USD or 5 EUR";
    }
    if (rest.matches("(?s),\\d.*")) {
      return "; write decimals with a point, and thousands as 1,000";
    }
    if (rest.startsWith("^")) {
      return "; write a^(b^c) or (a^b)^c";
    }
    if (rest.startsWith("to ")) {
      return "; only the whole value of an input can be a range";
    }
    return rest.matches("(?s)[–~±].*") ? "; write a range as 150 KB to 300 KB" : "";
  }

  private Matcher matcherAtPosition(Pattern pattern) {
    return pattern.matcher(text).region(position, text.length());
  }

  private void expect(char symbol) {
    if (!tryConsume(symbol)) {
      throw new ExpressionException(
          "'"
              + symbol
              + "' expected "
              + (position < text.length()
                  ? "before '" + text.substring(position) + "'"
                  : "at the end of '" + text + "'"),
          position);
    }
  }

  private boolean tryConsume(char symbol) {
    skipWhitespace();
    if (position < text.length() && text.charAt(position) == symbol) {
      position++;
      return true;
    }
    return false;
  }

  private void skipWhitespace() {
    while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
      position++;
    }
  }
}
