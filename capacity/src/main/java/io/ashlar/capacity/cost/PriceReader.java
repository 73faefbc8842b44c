package io.ashlar.capacity.cost;

import io.ashlar.capacity.expression.Dimension;
import io.ashlar.capacity.expression.Expression.Literal;
import io.ashlar.capacity.expression.ExpressionException;
import io.ashlar.capacity.expression.ExpressionParser;
import io.ashlar.capacity.expression.SpellingSuggester;
import io.ashlar.capacity.expression.Unit;
import io.ashlar.capacity.expression.Units;
import io.ashlar.capacity.text.Numeral;
import io.ashlar.capacity.yaml.YamlValue;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the items of a price book. */
final class PriceReader {
  private static final List<String> ATTRIBUTES =
      List.of(
          "title",
          "date",
          "region",
          "source",
          "on_demand",
          "reserved",
          "free",
          "graduated",
          "volume");
  private static final List<String> TIER = List.of("up_to", "price");

  private final String name;
  private final YamlValue item;
  private final Map<String, YamlValue> attributes;
  private final Units units;

  private PriceReader(String name, YamlValue item, Units units) {
    this.name = name;
    this.item = item;
    this.attributes = item.map();
    this.units = units;
  }

  /** Reads an item and adds its price, and its reserved price if it has one. */
  static void read(String name, YamlValue item, Units units, Map<String, Price> prices) {
    PriceReader reader = new PriceReader(name, item, units);
    reader.attributes.keySet().forEach(key -> reader.known(key, ATTRIBUTES));
    YamlValue onDemand = reader.attributes.get("on_demand");
    YamlValue graduated = reader.attributes.get("graduated");
    YamlValue volume = reader.attributes.get("volume");
    if ((onDemand == null ? 0 : 1) + (graduated == null ? 0 : 1) + (volume == null ? 0 : 1) != 1) {
      throw item.error(name + " needs one of `on_demand`, `graduated` and `volume`");
    }
    YamlValue free = reader.attributes.get("free");
    if (onDemand != null) {
      prices.put(
          name, free == null ? reader.flat(name, onDemand) : reader.withFree(onDemand, free));
    } else if (free != null) {
      throw free.error(
          name + ": `free` needs `on_demand`; among tiers, give the first the price 0");
    } else {
      prices.put(name, reader.tiered(graduated, volume));
    }
    YamlValue reserved = reader.attributes.get("reserved");
    if (reserved != null) {
      prices.put(name + ".reserved", reader.flat(name + ".reserved", reserved));
    }
  }

  private Price flat(String fullName, YamlValue price) {
    ParsedPrice stated = stated(price);
    return price(fullName, price.text(), List.of(BigDecimal.ZERO), List.of(stated), true);
  }

  private Price withFree(YamlValue price, YamlValue free) {
    ParsedPrice stated = stated(price);
    BigDecimal limit = stated.quantity(free);
    if (limit.signum() == 0) {
      return flat(name, price);
    }
    return price(
        name,
        price.text() + ", " + free.text() + " free",
        List.of(BigDecimal.ZERO, limit),
        List.of(stated.free(), stated),
        true);
  }

  private Price tiered(@Nullable YamlValue graduated, @Nullable YamlValue volume) {
    YamlValue list = graduated != null ? graduated : volume;
    if (list == null || list.list().isEmpty()) {
      throw item.error(name + " has no price");
    }
    List<BigDecimal> from = new ArrayList<>(List.of(BigDecimal.ZERO));
    List<ParsedPrice> prices = new ArrayList<>();
    List<YamlValue> tiers = list.list();
    for (int i = 0; i < tiers.size(); i++) {
      Map<String, YamlValue> tier = tiers.get(i).map();
      tier.keySet().forEach(key -> known(key, TIER));
      YamlValue price = tier.get("price");
      YamlValue upTo = tier.get("up_to");
      boolean isLast = i == tiers.size() - 1;
      if (price == null || (upTo == null) != isLast) {
        throw tiers
            .get(i)
            .error(name + ": a tier has a `price`, and all but the last have `up_to`");
      }
      ParsedPrice stated = stated(price);
      prices.add(stated);
      if (upTo != null) {
        BigDecimal limit = stated.quantity(upTo);
        if (limit.compareTo(from.get(from.size() - 1)) <= 0) {
          throw upTo.error(name + ": up_to " + upTo.text() + " must be above the tier before");
        }
        from.add(limit);
      }
    }
    String text = prices.stream().map(tier -> tier.text).collect(Collectors.joining(", then "));
    return price(name, text, from, prices, graduated != null);
  }

  private Price price(
      String fullName,
      String text,
      List<BigDecimal> from,
      List<ParsedPrice> prices,
      boolean isGraduated) {
    ParsedPrice first = prices.get(0);
    List<Price.Tier> tiers = new ArrayList<>();
    for (int i = 0; i < prices.size(); i++) {
      ParsedPrice stated = prices.get(i);
      if (!stated.sellsTheSameAs(first)) {
        throw item.error(
            name
                + ": all tiers need the unit of the first, "
                + first.text
                + ", not "
                + stated.text);
      }
      tiers.add(new Price.Tier(from.get(i), stated.monthly));
    }
    Currency currency = Currency.getInstance(first.currency);
    Price.Label label =
        new Price.Label(
            fullName,
            (attributes.containsKey("title") ? required("title").text() : name)
                + (fullName.equals(name) ? "" : ", reserved"),
            first.quantityUnit,
            text,
            date(required("date")),
            required("region").text(),
            required("source").text());
    return new Price(label, tiers, isGraduated, currency);
  }

  private YamlValue required(String attribute) {
    YamlValue value = attributes.get(attribute);
    if (value == null) {
      throw item.error(name + " has no `" + attribute + "`: a price needs date, region and source");
    }
    return value;
  }

  private static LocalDate date(YamlValue value) {
    try {
      return LocalDate.parse(value.text());
    } catch (DateTimeException e) {
      throw value.error("'" + value.text() + "' is not a date; write it as 2026-12-31");
    }
  }

  private void known(String key, List<String> known) {
    if (!known.contains(key)) {
      throw item.error(
          name + ": unknown attribute '" + key + "'" + SpellingSuggester.suggestion(key, known));
    }
  }

  private Literal literal(YamlValue value) {
    try {
      return ExpressionParser.literal(value.text(), units);
    } catch (ExpressionException e) {
      throw value.error(e.index(), name + ": " + value.text() + ": " + e.problem());
    }
  }

  /** Reads a price. Its denominators are what is sold, and at most one period. */
  private ParsedPrice stated(YamlValue value) {
    Unit unit = literal(value).unit();
    List<Units.Term> terms = unit.text().isEmpty() ? List.of() : units.terms(unit.text());
    if (terms.isEmpty() || !terms.get(0).unit().dimension().isAmount()) {
      throw value.error(
          name + ": '" + value.text() + "' is not a price; write it as 0.023 USD/GB/month");
    }
    BigDecimal amount = Objects.requireNonNull(Numeral.at(value.text(), 0)).value();
    StringJoiner sold = new StringJoiner("-").setEmptyValue("1");
    boolean hasPeriod = false;
    for (Units.Term term : terms.subList(1, terms.size())) {
      if (term.unit().text().matches(".*[-* ](y|yrs?|years?)\\b.*")) {
        throw value.error(
            name
                + ": in '"
                + value.text()
                + "', write the year as a period of its own, as in 120 USD/user/year");
      }
      amount = amount.divide(term.count(), MathContext.DECIMAL128);
      if (term.unit().dimension().equals(Dimension.TIME)) {
        if (hasPeriod) {
          throw value.error(name + ": '" + value.text() + "' has two periods, must have one");
        }
        hasPeriod = true;
        amount =
            amount
                .multiply(BigDecimal.valueOf(units.monthIn(term.unit())))
                .divide(BigDecimal.valueOf(term.unit().factor()), MathContext.DECIMAL64);
      } else if (!term.unit().text().isEmpty()) {
        sold.add(term.unit().text());
      }
    }
    // What is used up is counted by the month.
    String quantityUnit = hasPeriod ? sold.toString() : sold + "/month";
    return new ParsedPrice(
        value.text(), amount, terms.get(0).unit().dimension().currency(), quantityUnit);
  }

  /** A price as written, converted to the price of one unit for a month. */
  private final class ParsedPrice {
    private final String text;
    private final BigDecimal monthly;
    private final String currency;
    private final String quantityUnit;

    ParsedPrice(String text, BigDecimal monthly, String currency, String quantityUnit) {
      this.text = text;
      this.monthly = monthly;
      this.currency = currency;
      this.quantityUnit = quantityUnit;
    }

    ParsedPrice free() {
      return new ParsedPrice(text, BigDecimal.ZERO, currency, quantityUnit);
    }

    boolean sellsTheSameAs(ParsedPrice other) {
      Unit mine = units.parse(quantityUnit);
      Unit theirs = units.parse(other.quantityUnit);
      return currency.equals(other.currency)
          && mine.factor() == theirs.factor()
          && mine.dimension().sameMeasures(theirs.dimension());
    }

    /** Returns the limit of a tier in units sold. Price lists omit "per month" from it. */
    BigDecimal quantity(YamlValue limit) {
      Unit expected = units.parse(quantityUnit);
      Literal stated = literal(limit);
      Dimension dimension = stated.unit().dimension();
      boolean isPerMonth = dimension.sameMeasures(expected.dimension().times(Dimension.TIME));
      double quantity = stated.value() / (isPerMonth ? units.month() : 1) / expected.factor();
      if (!(isPerMonth || dimension.sameMeasures(expected.dimension()))
          || Double.isInfinite(quantity)) {
        throw limit.error(
            name + ": the limit '" + limit.text() + "' must be " + expected.dimension().describe());
      }
      boolean countsUses = isPerMonth && Math.abs(expected.factor() * units.month() - 1) < 1e-12;
      if (!countsUses && stated.unit().text().isEmpty()) {
        throw limit.error(
            name + ": the limit '" + limit.text() + "' needs a unit, as in 2000 min or 5 users");
      }
      return BigDecimal.valueOf(quantity).round(new MathContext(12));
    }
  }
}
