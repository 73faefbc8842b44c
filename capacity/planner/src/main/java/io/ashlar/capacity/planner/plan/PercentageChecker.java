package io.ashlar.capacity.planner.plan;

import io.ashlar.capacity.planner.expression.Dimension;
import io.ashlar.capacity.planner.expression.Expression;
import io.ashlar.capacity.planner.expression.Expression.Call;
import io.ashlar.capacity.planner.expression.Expression.Literal;
import io.ashlar.capacity.planner.expression.Expression.Operation;
import io.ashlar.capacity.planner.expression.Expression.Reference;
import io.ashlar.capacity.planner.expression.Function;
import io.ashlar.capacity.planner.expression.Operator;
import java.util.Set;

/**
 * Rejects percentages that would be computed differently from how people read them. A percentage is
 * a fraction, so {@code 1000 + 20 %} would be 1,000.2, and a growth of {@code 50} would be 5,000%.
 */
final class PercentageChecker {
  /** The position of {@code growth_per_year} among the arguments of {@code storage}. */
  private static final int GROWTH = 3;

  private final Plan plan;

  private PercentageChecker(Plan plan) {
    this.plan = plan;
  }

  static void rejectMistakes(Plan plan) {
    PercentageChecker checker = new PercentageChecker(plan);
    for (Value value : plan.values().values()) {
      Expression formula = value.entry().formula();
      if (formula.parts().anyMatch(checker::addsPercentageToCount)) {
        throw plan.error(
            value.entry(),
            "a percentage is added to or subtracted from a count; for 20 % more, write * (1 + 20 %). If both are shares, give the other one a percent sign or `in %`");
      } else if (formula.parts().anyMatch(checker::hasBareGrowth)) {
        throw plan.error(
            value.entry(), "storage: write growth_per_year as a percentage, such as 50 %");
      }
    }
  }

  private boolean addsPercentageToCount(Expression part) {
    if (!(part instanceof Operation sum) || !isSum(sum)) {
      return false;
    }
    // The textbook's 100 - share is a unit conversion, which has an error message of its own.
    boolean isComplement = sum.left() instanceof Literal && valueOf(sum.left()) == 100;
    return (isPercentage(sum.right()) && isCount(sum.left(), isComplement ? 100 : 1))
        || (isPercentage(sum.left()) && isCount(sum.right(), 1));
  }

  private boolean hasBareGrowth(Expression part) {
    if (!(part instanceof Call call)
        || call.function() != Function.STORAGE
        || call.arguments().size() <= GROWTH) {
      return false;
    }
    Expression growth = call.arguments().get(GROWTH);
    return valueOf(growth) >= 1 && growth.parts().noneMatch(this::hasPercentSign);
  }

  /** Returns whether a term counts things, or is a number above the whole that is not a share. */
  private boolean isCount(Expression term, double whole) {
    return !isShare(term)
        && (!plan.evaluate(term).dimension().thing().isEmpty() || valueOf(term) > whole);
  }

  /** Returns whether a term is a percentage, or a small multiple, sum or choice of percentages. */
  private boolean isPercentage(Expression term) {
    return hasPercentSign(term)
        || (valueOf(term) < 1 && isShare(term) && term.parts().anyMatch(this::hasPercentSign));
  }

  /** Returns whether a term is a part of a whole or a factor, even if it exceeds 100%. */
  private boolean isShare(Expression term) {
    if (hasPercentSign(term)) {
      return true;
    } else if (!isPlain(term)) {
      return false;
    } else if (term instanceof Operation operation) {
      Expression left = operation.left();
      Expression right = operation.right();
      return switch (operation.operator()) {
        case PLUS, MINUS -> isShare(left) && isShare(right);
        case POWER -> isShare(left);
        case OVER -> isShare(left) || !isPlain(left);
        case TIMES -> isProductAShare(operation);
      };
    }
    return valueOf(term) <= 1
        || (term instanceof Call call && call.arguments().stream().allMatch(this::isShare));
  }

  /** {@code 2 * 20 %} is a share, whereas {@code 1000 * 20 %} and {@code n * 20 %} are counts. */
  private boolean isProductAShare(Operation product) {
    boolean isLeftAShare = isShare(product.left());
    if (isLeftAShare == isShare(product.right())) {
      return isLeftAShare;
    }
    Expression factor = isLeftAShare ? product.right() : product.left();
    return factor instanceof Literal && valueOf(product) <= 1;
  }

  private boolean hasPercentSign(Expression term) {
    return term instanceof Reference reference
        ? Set.of("%", "percent").contains(plan.value(reference.name()).shown().unit())
        : term instanceof Literal literal && literal.unit().isPercent();
  }

  private boolean isPlain(Expression term) {
    return plan.evaluate(term).dimension().equals(Dimension.NONE);
  }

  private double valueOf(Expression term) {
    return plan.evaluate(term).value();
  }

  private static boolean isSum(Operation operation) {
    return operation.operator() == Operator.PLUS || operation.operator() == Operator.MINUS;
  }
}
