package io.ashlar.capacity.expression;

import java.util.List;

/**
 * Prices by quantity, for formulas.
 *
 * @param item name of the item in the price book
 * @param steps prices from the lowest quantity up; the first begins at 0
 * @param isGraduated whether each part of a quantity has the price of its own step; otherwise the
 *     whole has the price of the step that it reaches
 * @param quantity what is sold: a size, a bandwidth or a plain number of machines
 * @param price what one base unit costs: money per time
 */
public record Tariff(
    String item, List<Step> steps, boolean isGraduated, Dimension quantity, Dimension price) {

  /**
   * A price and where it begins.
   *
   * @param from quantity in base units
   * @param price currency per second for each base unit
   */
  public record Step(double from, double price) {}

  public Tariff {
    steps = List.copyOf(steps);
  }

  /** {@return what a quantity costs, as money per time} */
  Quantity bill(Quantity sold) {
    if (quantity.isPlain() && sold.dimension().sameMeasures(Dimension.TIME)) {
      throw new ExpressionException(
          "bill: state the use of "
              + item
              + " per month, as in 750 h/month, or as the mean number in use");
    }
    if (!sold.dimension().sameMeasures(quantity)) {
      throw new ExpressionException(
          "bill: "
              + item
              + " is sold by "
              + quantity.describe()
              + ", not by "
              + sold.dimension().describe()
              + (sold.dimension().sameMeasures(quantity.times(Dimension.TIME))
                  ? "; state the quantity per time, as in 5 GB/month"
                  : ""));
    }
    double[] cost = new double[1];
    bill(new double[] {sold.value()}, cost, 1);
    return new Quantity(cost[0], price);
  }

  /** Computes the costs of the first {@code size} quantities of a column, in base units. */
  public void bill(double[] amounts, double[] costs, int size) {
    for (int i = 0; i < size; i++) {
      if (!(amounts[i] >= 0)) {
        throw new ExpressionException(
            "bill: the quantity of " + item + " is " + amounts[i] + ", must be at least 0");
      }
      costs[i] = amounts[i] * steps.get(0).price();
    }
    for (int tier = 1; tier < steps.size(); tier++) {
      double from = steps.get(tier).from();
      double tierPrice = steps.get(tier).price();
      double change = tierPrice - steps.get(tier - 1).price();
      for (int i = 0; i < size; i++) {
        // A quantity at the limit of a tier belongs to that tier, whatever the rounding errors.
        if (amounts[i] * (1 - 1e-12) >= from) {
          costs[i] = isGraduated ? costs[i] + (amounts[i] - from) * change : amounts[i] * tierPrice;
        }
      }
    }
  }
}
