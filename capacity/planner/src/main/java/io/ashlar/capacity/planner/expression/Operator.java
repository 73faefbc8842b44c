package io.ashlar.capacity.planner.expression;

/** An operator between two expressions. */
public enum Operator {
  PLUS("+", 1),
  MINUS("-", 1),
  TIMES("*", 2),
  OVER("/", 2),
  POWER("^", 4);

  private final String symbol;
  private final int precedence;

  Operator(String symbol, int precedence) {
    this.symbol = symbol;
    this.precedence = precedence;
  }

  public String symbol() {
    return symbol;
  }

  /** {@return the precedence; an operator with a higher value binds more tightly} */
  public int precedence() {
    return precedence;
  }

  /**
   * {@return whether a right operand of equal precedence needs parentheses, as in {@code a - (b -
   * c)}}
   */
  public boolean isRightSensitive() {
    return this == MINUS || this == OVER;
  }

  /** Applies the operator to the first {@code size} pairs of two columns. */
  public void apply(double[] left, double[] right, double[] result, int size) {
    // One loop for each operator, because the compiler vectorizes only loops without branches.
    switch (this) {
      case PLUS -> {
        for (int i = 0; i < size; i++) {
          result[i] = left[i] + right[i];
        }
      }
      case MINUS -> {
        for (int i = 0; i < size; i++) {
          result[i] = difference(left[i], right[i]);
        }
      }
      case TIMES -> {
        for (int i = 0; i < size; i++) {
          result[i] = left[i] * right[i];
        }
      }
      case OVER -> {
        for (int i = 0; i < size; i++) {
          result[i] = left[i] / right[i];
        }
      }
      case POWER -> {
        for (int i = 0; i < size; i++) {
          result[i] = Math.pow(left[i], right[i]);
        }
      }
    }
  }

  Quantity apply(Quantity left, Quantity right) {
    return switch (this) {
      case PLUS -> sum(left, right, "add", "to").with(left.value() + right.value());
      case MINUS ->
          sum(left, right, "subtract", "from").with(difference(left.value(), right.value()));
      case TIMES ->
          new Quantity(left.value() * right.value(), left.dimension().times(right.dimension()));
      case OVER -> quotient(left, right);
      case POWER -> power(left, right);
    };
  }

  private static Quantity sum(Quantity left, Quantity right, String verb, String preposition) {
    if (!left.dimension().sameMeasures(right.dimension())) {
      throw new ExpressionException(
          "cannot "
              + verb
              + " "
              + right.dimension().describe()
              + " "
              + preposition
              + " "
              + left.dimension().describe());
    }
    return new Quantity(0, left.dimension().plus(right.dimension()));
  }

  private static Quantity quotient(Quantity left, Quantity right) {
    if (right.value() == 0) {
      throw new ExpressionException("division by zero");
    }
    return new Quantity(left.value() / right.value(), left.dimension().over(right.dimension()));
  }

  private static Quantity power(Quantity base, Quantity exponent) {
    if (!exponent.dimension().isPlain()) {
      throw new ExpressionException(
          "an exponent is a plain number, not " + exponent.dimension().describe());
    }
    int whole = (int) exponent.value();
    if (whole != exponent.value() && !base.dimension().isPlain()) {
      throw new ExpressionException(
          base.dimension().describe()
              + " can only be raised to an integer, not to "
              + exponent.value());
    }
    return new Quantity(
        Math.pow(base.value(), exponent.value()),
        whole == exponent.value() ? base.dimension().power(whole) : Dimension.NONE);
  }

  /**
   * Subtracts, but returns 0 if the difference is only a rounding error, which {@code ceil} would
   * turn into a whole machine.
   */
  private static double difference(double left, double right) {
    double difference = left - right;
    return Math.abs(difference) < 1e-15 * Math.abs(left) ? 0 : difference;
  }
}
