package io.ashlar.capacity.cost;

import io.ashlar.capacity.InputFileException;
import io.ashlar.capacity.expression.ExpressionException;
import io.ashlar.capacity.expression.SpellingSuggester;
import io.ashlar.capacity.expression.Units;
import io.ashlar.capacity.text.TextFile;
import io.ashlar.capacity.yaml.YamlValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Prices from a YAML file. Each has a date, a region and a source, because prices change. The price
 * book also states the length of a billing month, because 720, 730 and 744 hours differ by 3 %.
 *
 * <p>Immutable.
 */
public final class PriceBook {
  private static final List<String> SECTIONS = List.of("title", "example", "month", "prices");

  private final String file;
  private final String title;
  private final boolean isExample;
  private final double monthHours;
  private final Map<String, Price> prices;

  private PriceBook(
      String file, String title, boolean isExample, double monthHours, Map<String, Price> prices) {
    this.file = file;
    this.title = title;
    this.isExample = isExample;
    this.monthHours = monthHours;
    this.prices = Collections.unmodifiableMap(prices);
  }

  /**
   * Reads a price book.
   *
   * @param file a YAML file
   * @return the prices
   * @throws IOException if the file cannot be read
   * @throws InputFileException if a price is incomplete or wrong
   */
  public static PriceBook load(Path file) throws IOException {
    return parse(file.toString(), TextFile.read(file));
  }

  /**
   * Reads a price book from text.
   *
   * @param file the file name to use in error messages
   * @param text YAML
   * @return the prices
   * @throws InputFileException if a price is incomplete or wrong
   */
  public static PriceBook parse(String file, String text) {
    YamlValue root = YamlValue.parse(file, text);
    Map<String, YamlValue> sections = root.map();
    sections.forEach((name, value) -> {
      if (!SECTIONS.contains(name)) {
        throw value.error(
            "unknown section '" + name + "'" + SpellingSuggester.suggestion(name, SECTIONS));
      }
    });
    YamlValue month = sections.get("month");
    YamlValue items = sections.get("prices");
    if (month == null || items == null) {
      throw root.error("a price book has a `month`, such as 730 h, and `prices`");
    }
    double hours = hours(month);
    Units units = new Units(List.of(), hours * 3_600);
    Map<String, Price> prices = new LinkedHashMap<>();
    items.map().forEach((name, item) -> PriceReader.read(name, item, units, prices));
    YamlValue title = sections.get("title");
    YamlValue example = sections.get("example");
    return new PriceBook(
        file,
        title == null ? file : title.text(),
        example != null && example.flag(),
        hours,
        prices);
  }

  /**
   * {@return a price}
   *
   * @param name name of an item; {@code NAME.reserved} is its price with a commitment
   * @throws IllegalArgumentException if the name is unknown; the message suggests a similar name
   */
  public Price price(String name) {
    Price price = prices.get(name);
    if (price == null) {
      throw new IllegalArgumentException(
          file
              + " has no price '"
              + name
              + "'"
              + SpellingSuggester.suggestion(name, prices.keySet()));
    }
    return price;
  }

  /** {@return the prices in file order} */
  public Collection<Price> prices() {
    return prices.values();
  }

  /** {@return the title, or the name of the file} */
  public String title() {
    return title;
  }

  /** {@return whether the prices are examples, made up to show how a bill is computed} */
  public boolean isExample() {
    return isExample;
  }

  /** {@return the hours of the month that bills are for} */
  public double monthHours() {
    return monthHours;
  }

  private static double hours(YamlValue month) {
    try {
      return Units.hoursOfMonth(month.text());
    } catch (ExpressionException e) {
      throw month.error(e.index(), e.problem());
    }
  }
}
