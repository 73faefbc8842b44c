package io.ashlar.capacity;

import io.ashlar.capacity.internal.Checks;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Currency;
import java.util.Locale;

/**
 * An exact amount of money. Products and sums keep all decimals; {@link #rounded} rounds to the
 * currency's minor unit, such as cents, and should be applied only to the final total. Amounts of
 * different currencies cannot be added or compared. Trailing zeros do not matter: 1.5 equals 1.50.
 *
 * @param amount the amount, which may be negative, as a discount is
 * @param currency the currency
 */
public record Money(BigDecimal amount, Currency currency) implements Comparable<Money> {

  /**
   * Creates an amount.
   *
   * @param amount a decimal number without separators, for example {@code 0.023} or {@code 5000}
   * @param currency an ISO 4217 code, for example {@code USD}
   * @return the amount
   * @throws IllegalArgumentException if the text is not a number or there is no such currency
   */
  public static Money of(String amount, String currency) {
    return new Money(decimal(amount), Currency.getInstance(currency));
  }

  /**
   * Adds an amount.
   *
   * @param other of the same currency
   * @return the sum
   * @throws IllegalArgumentException if the currencies differ
   */
  public Money plus(Money other) {
    return new Money(amount.add(sameCurrency(other).amount), currency);
  }

  /**
   * Subtracts an amount.
   *
   * @param other of the same currency
   * @return the difference
   * @throws IllegalArgumentException if the currencies differ
   */
  public Money minus(Money other) {
    return new Money(amount.subtract(sameCurrency(other).amount), currency);
  }

  /**
   * Multiplies the amount.
   *
   * @param factor an exact number
   * @return the product, not rounded
   */
  public Money times(BigDecimal factor) {
    return new Money(amount.multiply(factor), currency);
  }

  /**
   * Multiplies the amount.
   *
   * @param factor a finite number, interpreted by its decimal representation, so 0.1 is exactly one
   *     tenth
   * @return the product, not rounded
   */
  public Money times(double factor) {
    return times(BigDecimal.valueOf(Checks.finite("factor", factor)));
  }

  /**
   * Divides by an amount, for example to find out after how many months an investment pays off.
   *
   * @param other of the same currency, not zero
   * @return the quotient
   * @throws IllegalArgumentException if the currencies differ or the other amount is zero
   */
  public double dividedBy(Money other) {
    if (sameCurrency(other).amount.signum() == 0) {
      throw new IllegalArgumentException("other=" + other + ", must not be zero");
    }
    return amount.divide(other.amount, MathContext.DECIMAL64).doubleValue();
  }

  /**
   * Rounds to the currency's minor unit, such as cents, using half-even (banker's) rounding.
   *
   * @return the rounded amount
   */
  public Money rounded() {
    return new Money(amount.setScale(minorDigits(), RoundingMode.HALF_EVEN), currency);
  }

  @Override
  public int compareTo(Money other) {
    return amount.compareTo(sameCurrency(other).amount);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Money that && currency.equals(that.currency) && compareTo(that) == 0;
  }

  @Override
  public int hashCode() {
    return amount.stripTrailingZeros().hashCode() * 31 + currency.getCurrencyCode().hashCode();
  }

  /** {@return the rounded amount, such as {@code USD 1,215.00}} */
  @Override
  public String toString() {
    return currency.getCurrencyCode()
        + " "
        + String.format(Locale.ROOT, "%,." + minorDigits() + "f", rounded().amount);
  }

  private int minorDigits() {
    return Math.max(0, currency.getDefaultFractionDigits()); // -1 for gold and the like
  }

  private static BigDecimal decimal(String amount) {
    try {
      return new BigDecimal(amount);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "amount=" + amount + ", must be a number without separators, such as 5000.25", e);
    }
  }

  private Money sameCurrency(Money other) {
    if (!currency.equals(other.currency)) {
      throw new IllegalArgumentException(
          "currencies differ: " + currency + " and " + other.currency + "; convert one first");
    }
    return other;
  }
}
