package io.ashlar.capacity.cost;

import io.ashlar.capacity.Money;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.Currency;
import java.util.List;

/**
 * The price of one item for a month, by quantity.
 *
 * <p>Quantities are in {@link #unit()}: the size kept, the data moved in a month, or the number of
 * machines that run all month.
 */
public final class Price {
  private final Label label;
  private final List<Tier> tiers;
  private final boolean isGraduated;
  private final Currency currency;

  /**
   * A step of a price.
   *
   * @param from quantity above which it applies
   * @param monthly price of one unit for a month
   */
  public record Tier(BigDecimal from, BigDecimal monthly) {}

  /**
   * Where and when a price was valid.
   *
   * @param name name of the item
   * @param title its display name
   * @param unit what is sold, such as {@code GB}
   * @param text the price as stated, such as {@code 0.023 USD/GB/month}
   * @param date the day on which the price was valid
   * @param region where it is valid
   * @param source where it was read
   */
  public record Label(
      String name,
      String title,
      String unit,
      String text,
      LocalDate date,
      String region,
      String source) {}

  Price(Label label, List<Tier> tiers, boolean isGraduated, Currency currency) {
    this.label = label;
    this.tiers = List.copyOf(tiers);
    this.isGraduated = isGraduated;
    this.currency = currency;
  }

  /** {@return the price's name, date, region and source} */
  public Label label() {
    return label;
  }

  /**
   * {@return the unit of quantities: {@code GB} for data that is kept, {@code GB/month} for data
   * that is moved, {@code GB-second/month} or {@code calls/month} for what is used up, {@code 1}
   * for a machine}
   */
  public String unit() {
    return label.unit();
  }

  /** {@return the tiers, from quantity 0 up} */
  public List<Tier> tiers() {
    return tiers;
  }

  /** {@return the currency of all tiers} */
  public Currency currency() {
    return currency;
  }

  /**
   * Returns whether each part of a quantity has the price of its own tier, as storage has. If not,
   * the whole quantity has the price of the tier that it reaches, as with volume discounts.
   *
   * @return true if graduated
   */
  public boolean isGraduated() {
    return isGraduated;
  }

  /**
   * Computes a month's bill.
   *
   * @param quantity not negative, in {@link #unit()}
   * @return the exact amount, not rounded
   * @throws IllegalArgumentException if the quantity is negative
   */
  public Money monthly(BigDecimal quantity) {
    if (quantity.signum() < 0) {
      throw new IllegalArgumentException("quantity=" + quantity + ", must be at least 0");
    }
    BigDecimal sum = BigDecimal.ZERO;
    BigDecimal below = BigDecimal.ZERO;
    for (Tier tier : tiers) {
      if (tier.from().signum() > 0 && quantity.compareTo(tier.from()) <= 0) {
        break;
      }
      if (isGraduated) {
        sum = sum.add(quantity.subtract(tier.from()).multiply(tier.monthly().subtract(below)));
        below = tier.monthly();
      } else {
        sum = quantity.multiply(tier.monthly());
      }
    }
    return new Money(sum, currency);
  }

  /** {@return the name and the price as stated} */
  @Override
  public String toString() {
    return label.name() + ": " + label.text();
  }
}
