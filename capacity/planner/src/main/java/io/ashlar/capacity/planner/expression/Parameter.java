package io.ashlar.capacity.planner.expression;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A parameter of a function: its name, and the values that it takes. */
record Parameter(String name, Kind kind, boolean isOptional) {

  enum Kind {
    /** Anything that is not negative. */
    ANY,
    /** A number without a unit, or a count of things such as users. */
    PLAIN,
    /** From 0 to 100%. */
    SHARE,
    /** A whole number of machines, at most a million. */
    COUNT,
    /** Per second. */
    RATE,
    /** Bytes. */
    SIZE,
    /** Seconds. */
    TIME,
    /** The same kind of unit as the first argument. */
    SAME
  }

  /**
   * Reads a signature such as {@code "load:any limit:same target:share?"}.
   *
   * @param signature parameters separated by blanks; a question mark makes one optional
   */
  static List<Parameter> parse(String signature) {
    List<Parameter> parameters = new ArrayList<>();
    for (String word : signature.split(" ", -1)) {
      boolean optional = word.endsWith("?");
      int colon = word.indexOf(':');
      String kind = word.substring(colon + 1, word.length() - (optional ? 1 : 0));
      parameters.add(
          new Parameter(
              word.substring(0, colon), Kind.valueOf(kind.toUpperCase(Locale.ROOT)), optional));
    }
    return List.copyOf(parameters);
  }

  /** Rejects an argument of the wrong kind or out of range. */
  void check(String function, Quantity argument, Quantity first) {
    checkRange(function, argument.value());
    Dimension expected =
        switch (kind) {
          case ANY -> argument.dimension();
          case PLAIN, SHARE, COUNT -> Dimension.NONE;
          case RATE -> Dimension.RATE;
          case SIZE -> Dimension.BYTES;
          case TIME -> Dimension.TIME;
          case SAME -> first.dimension();
        };
    if (!argument.dimension().sameMeasures(expected)) {
      throw new ExpressionException(
          function
              + ": "
              + name
              + " must be "
              + expected.describe()
              + ", not "
              + argument.dimension().describe());
    }
  }

  /** Rejects a column whose first {@code size} values are not all in range. */
  void checkRange(String function, double[] column, int size) {
    double max = kind == Kind.SHARE ? 1 : Double.MAX_VALUE;
    boolean isCount = kind == Kind.COUNT;
    for (int i = 0; i < size; i++) {
      double value = column[i];
      // The full check is slow, so it runs only for suspect values and for counts that change.
      if (!(value >= 0 && value <= max) || (isCount && (i == 0 || value != column[i - 1]))) {
        checkRange(function, value);
      }
    }
  }

  /** Rejects a value that is out of range. */
  void checkRange(String function, double value) {
    if (!(value >= 0 && value < Double.POSITIVE_INFINITY)) {
      throw new ExpressionException(
          function + ": " + name + " is " + value + ", must be finite and at least 0");
    }
    if (kind == Kind.SHARE && value > 1) {
      throw new ExpressionException(
          function + ": " + name + " is " + value * 100 + " %, must be at most 100 %");
    }
    if (kind == Kind.COUNT && !(value >= 1 && value <= 1e6 && value == Math.rint(value))) {
      throw new ExpressionException(
          function + ": " + name + " is " + value + ", must be a whole number from 1 to a million");
    }
  }
}
