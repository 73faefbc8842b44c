package io.ashlar.capacity.planner.expression;

/** An invalid formula or value. The reader of the file adds file, line and column. */
public final class ExpressionException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** What is wrong, with the value. */
  private final String problem;

  /** Where in the formula the problem begins. */
  private final int index;

  public ExpressionException(String problem) {
    this(problem, 0);
  }

  public ExpressionException(String problem, int index) {
    super(problem);
    this.problem = problem;
    this.index = index;
  }

  public String problem() {
    return problem;
  }

  /** {@return the index of the offending character in the formula, or 0} */
  public int index() {
    return index;
  }
}
