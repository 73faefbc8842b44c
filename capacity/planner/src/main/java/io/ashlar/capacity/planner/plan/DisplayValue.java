package io.ashlar.capacity.planner.plan;

import io.ashlar.capacity.internal.NumberFormatter;
import io.ashlar.capacity.planner.expression.Dimension;
import io.ashlar.capacity.planner.expression.Quantity;
import io.ashlar.capacity.planner.expression.Unit;
import io.ashlar.capacity.planner.expression.Units;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A value in the unit that readers see.
 *
 * @param number the value in that unit
 * @param unit the unit, may be empty
 * @param factor what one unit is in base units
 * @param isMoney whether it is formatted as an amount of money
 */
public record DisplayValue(double number, String unit, double factor, boolean isMoney) {
  private static final List<String> PREFIXES = List.of("", "k", "M", "G", "T", "P", "E");
  private static final double SECONDS_PER_YEAR = 365 * 86_400.0;

  /**
   * Chooses the unit of a value.
   *
   * @param wanted the unit that the model asks for; {@code B}, {@code bit} and {@code bps} get the
   *     prefix that fits; null to choose a unit automatically
   * @param month seconds of a month, or 0 if unstated
   */
  static DisplayValue of(Quantity quantity, @Nullable Unit wanted, double month) {
    double value = quantity.value();
    Dimension dimension = quantity.dimension();
    if (wanted != null && (!wanted.dimension().isPlain() || wanted.factor() != 1)) {
      return inUnit(value, wanted);
    }
    if (dimension.isPlain()) {
      String thing =
          wanted != null && !wanted.text().isEmpty() ? wanted.text() : countLabel(dimension, value);
      return inMillionsOrBillions(value, thing);
    }
    if (dimension.sameMeasures(Dimension.BYTES)) {
      return prefixed(value, 1, "B");
    }
    if (dimension.sameMeasures(Dimension.BANDWIDTH)) {
      return prefixed(value, 1, "B/s");
    }
    if (dimension.sameMeasures(Dimension.TIME)) {
      return time(value);
    }
    if (dimension.sameMeasures(Dimension.RATE)) {
      String thing = dimension.times(Dimension.TIME).thing();
      return new DisplayValue(value, (thing.isEmpty() ? "" : Units.plural(thing)) + "/s", 1, false);
    }
    String currency = dimension.currency();
    if (dimension.isAmount()) {
      return new DisplayValue(value, currency, 1, true);
    }
    if (dimension.sameMeasures(Dimension.measure(currency).over(Dimension.TIME))) {
      double period = month > 0 ? month : 86_400;
      return new DisplayValue(
          value * period, currency + (month > 0 ? "/month" : "/day"), 1 / period, true);
    }
    return new DisplayValue(value, dimension.baseUnit(), 1, !currency.isEmpty());
  }

  /** {@return number and unit, such as {@code 694,444 reads/s}} */
  public String text() {
    return Unit.join(figure(), unit);
  }

  /** {@return the number alone, as readers see it} */
  public String figure() {
    if (unit.equals("%") || unit.equals("percent")) {
      return NumberFormatter.percent(number);
    }
    return isMoney ? NumberFormatter.money(number) : NumberFormatter.number(number);
  }

  /** {@return another value, given in base units, in this unit} */
  public DisplayValue with(double value) {
    return new DisplayValue(value / factor, unit, factor, isMoney);
  }

  private static DisplayValue inUnit(double value, Unit unit) {
    String text = unit.text();
    int slash = text.indexOf('/');
    String first = slash < 0 ? text : text.substring(0, slash);
    if (first.equals("B") || first.equals("bit") || first.equals("bps")) {
      return prefixed(value, unit.factor(), text);
    }
    boolean money = !unit.dimension().currency().isEmpty();
    return new DisplayValue(value / unit.factor(), text, unit.factor(), money);
  }

  private static DisplayValue prefixed(double value, double factor, String unit) {
    int prefix = 0;
    double scale = factor;
    // The tolerance makes a value that misses 1000 only by rounding error use the next prefix.
    while (Math.abs(value) >= 1000 * scale * (1 - 1e-12) && prefix < PREFIXES.size() - 1) {
      scale *= 1000;
      prefix++;
    }
    return new DisplayValue(value / scale, PREFIXES.get(prefix) + unit, scale, false);
  }

  private static DisplayValue inMillionsOrBillions(double value, String thing) {
    double scale = Math.abs(value) >= 1e9 ? 1e9 : Math.abs(value) >= 1e7 ? 1e6 : 1;
    String prefix = scale == 1 ? "" : scale == 1e6 ? "M" : "G";
    return new DisplayValue(value / scale, (prefix + " " + thing).strip(), scale, false);
  }

  private static String countLabel(Dimension dimension, double value) {
    String thing = dimension.thing();
    return thing.isEmpty() || value == 1 ? thing : Units.plural(thing);
  }

  private static DisplayValue time(double seconds) {
    double magnitude = Math.abs(seconds);
    if (magnitude >= SECONDS_PER_YEAR) {
      return new DisplayValue(
          seconds / SECONDS_PER_YEAR,
          magnitude == SECONDS_PER_YEAR ? "year" : "years",
          SECONDS_PER_YEAR,
          false);
    }
    if (magnitude >= 2 * 86_400) {
      return new DisplayValue(seconds / 86_400, "days", 86_400, false);
    }
    if (magnitude >= 7_200) {
      return new DisplayValue(seconds / 3_600, "h", 3_600, false);
    }
    if (magnitude >= 120) {
      return new DisplayValue(seconds / 60, "min", 60, false);
    }
    if (magnitude >= 1 || magnitude == 0) {
      return new DisplayValue(seconds, "s", 1, false);
    }
    double factor = magnitude >= 1e-3 ? 1e-3 : magnitude >= 1e-6 ? 1e-6 : 1e-9;
    String unit = magnitude >= 1e-3 ? "ms" : magnitude >= 1e-6 ? "us" : "ns";
    return new DisplayValue(seconds / factor, unit, factor, false);
  }
}
