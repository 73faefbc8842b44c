package io.ashlar.capacity.planner.expression;

import io.ashlar.capacity.planner.expression.Expression.Call;
import io.ashlar.capacity.planner.expression.Expression.Literal;
import io.ashlar.capacity.planner.expression.Expression.Negation;
import io.ashlar.capacity.planner.expression.Expression.Operation;
import io.ashlar.capacity.planner.expression.Expression.Reference;
import io.ashlar.capacity.planner.expression.Expression.Visitor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleBiFunction;

/**
 * Computes an expression and checks its dimensions on the way.
 *
 * @param values the value of an entry by its name
 * @param sums the accumulated amount of a rate, by its name and its retention in seconds
 */
public record Evaluator(
    java.util.function.Function<String, Quantity> values, ToDoubleBiFunction<String, Double> sums)
    implements Visitor<Quantity> {

  @Override
  public Quantity literal(Literal literal) {
    return new Quantity(literal.value(), literal.unit().dimension());
  }

  @Override
  public Quantity reference(Reference reference) {
    return values.apply(reference.name());
  }

  @Override
  public Quantity negation(Negation negation) {
    Quantity operand = negation.operand().accept(this);
    return operand.with(-operand.value());
  }

  @Override
  public Quantity operation(Operation operation) {
    return operation
        .operator()
        .apply(operation.left().accept(this), operation.right().accept(this));
  }

  @Override
  public Quantity call(Call call) {
    List<Quantity> arguments = new ArrayList<>();
    for (Expression argument : call.arguments()) {
      arguments.add(argument.accept(this));
    }
    Quantity result = call.function().apply(arguments);
    if (call.function() == Function.ACCUMULATED) {
      double retentionSeconds =
          arguments.size() > 1 ? arguments.get(1).value() : Double.POSITIVE_INFINITY;
      return result.with(
          sums.applyAsDouble(((Reference) call.arguments().get(0)).name(), retentionSeconds));
    }
    return result;
  }
}
