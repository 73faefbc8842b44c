package io.ashlar.capacity.planner.expression;

import io.ashlar.capacity.planner.expression.Expression.Call;
import io.ashlar.capacity.planner.expression.Expression.Literal;
import io.ashlar.capacity.planner.expression.Expression.Negation;
import io.ashlar.capacity.planner.expression.Expression.Operation;
import io.ashlar.capacity.planner.expression.Expression.Reference;
import io.ashlar.capacity.planner.expression.Expression.Visitor;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;

/**
 * Writes an expression with as few parentheses as it needs.
 *
 * @param names maps the name of an entry to the text to print for it, for example its value
 */
public record Printer(UnaryOperator<String> names) implements Visitor<String> {
  /** A unary minus binds more tightly than a product, and less tightly than a power. */
  private static final int NEGATION_PRECEDENCE = 3;

  /** Literals, names and calls bind more tightly than any {@link Operator}. */
  private static final int ATOM_PRECEDENCE = 5;

  @Override
  public String literal(Literal literal) {
    return literal.text();
  }

  @Override
  public String reference(Reference reference) {
    return names.apply(reference.name());
  }

  @Override
  public String negation(Negation negation) {
    return "-" + nested(negation.operand(), Operator.TIMES.precedence() + 1);
  }

  @Override
  public String operation(Operation operation) {
    Operator operator = operation.operator();
    int left = operator == Operator.POWER ? operator.precedence() + 1 : operator.precedence();
    int right = operator.precedence() + (operator.isRightSensitive() ? 1 : 0);
    return nested(operation.left(), left)
        + (operator == Operator.POWER ? "^" : " " + operator.symbol() + " ")
        + nested(operation.right(), right);
  }

  @Override
  public String call(Call call) {
    StringJoiner text = new StringJoiner(", ", call.function().title() + "(", ")");
    for (Expression argument : call.arguments()) {
      text.add(argument.accept(this));
    }
    return text.toString();
  }

  private String nested(Expression expression, int precedence) {
    String text = expression.accept(this);
    int ownPrecedence =
        switch (expression) {
          case Operation operation -> operation.operator().precedence();
          case Negation _ -> NEGATION_PRECEDENCE;
          case Literal _, Reference _, Call _ -> ATOM_PRECEDENCE;
        };
    return ownPrecedence < precedence ? "(" + text + ")" : text;
  }
}
