package io.ashlar.capacity.planner.plan;

import io.ashlar.capacity.internal.NumberFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The costs of a plan, by item.
 *
 * @param currency the currency of all items; empty if there are none
 * @param months length of the period, for example 36
 * @param isGrowing whether they change from month to month
 * @param items the entries under {@code costs}
 */
public record Costs(String currency, double months, boolean isGrowing, List<Item> items) {
  /** The name of the generated result that sums up the costs of one month. */
  public static final String MONTHLY = "monthly_cost";

  /** The name of the generated result that sums up the whole period, including one-time costs. */
  public static final String TOTAL = "cost_of_ownership";

  /**
   * One cost.
   *
   * @param name name of the entry
   * @param group its heading, such as Compute
   * @param isOnce whether it is paid once rather than every month
   * @param monthly amount of the first month; 0 if paid once
   * @param total amount over the period
   */
  public record Item(String name, String group, boolean isOnce, double monthly, double total) {}

  public Costs {
    items = List.copyOf(items);
  }

  /** {@return the costs of a plan} */
  public static Costs of(Plan plan) {
    double month = plan.units().month();
    double months = plan.heading().timeline().bills();
    List<Item> items = new ArrayList<>();
    String currency = "";
    for (String name : plan.heading().costs()) {
      Value value = plan.value(name);
      currency = value.quantity().dimension().currency();
      double first = plan.inMonth(name, 0);
      double sum = first * months;
      if (plan.isGrowing(name)) {
        sum = IntStream.range(0, plan.months()).mapToDouble(i -> plan.inMonth(name, i)).sum();
      }
      boolean isOnce = value.quantity().dimension().isAmount();
      items.add(
          new Item(
              name,
              value.entry().group(),
              isOnce,
              isOnce ? 0 : first * month,
              isOnce ? plan.inMonth(name, plan.months() - 1) : sum * month));
    }
    boolean isGrowing = plan.heading().costs().stream().anyMatch(plan::isGrowing);
    return new Costs(currency, months, isGrowing, items);
  }

  /** {@return the currency and the period, as a sentence} */
  public String caption() {
    return "In %s, over %s months.".formatted(currency, NumberFormatter.number(months));
  }

  /** {@return the title of the monthly amounts} */
  public String monthlyTitle() {
    return isGrowing ? "first month" : "a month";
  }

  public boolean isEmpty() {
    return items.isEmpty();
  }

  public double monthly() {
    return items.stream().mapToDouble(Item::monthly).sum();
  }

  public double total() {
    return items.stream().mapToDouble(Item::total).sum();
  }

  /** {@return the number of group headings; consecutive items of one group share a heading} */
  public int groups() {
    return (int)
        IntStream.range(0, items.size())
            .filter(i -> i == 0 || !items.get(i).group().equals(items.get(i - 1).group()))
            .count();
  }
}
