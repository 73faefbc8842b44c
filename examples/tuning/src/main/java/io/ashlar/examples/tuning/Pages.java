package io.ashlar.examples.tuning;

import java.text.NumberFormat;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** Two ways to render the same page. */
final class Pages {
  private Pages() {}

  /**
   * Builds two formatters and a regular expression for each line, and copies the page each time.
   */
  static String wasteful(List<Purchase> purchases) {
    String page = "";
    for (Purchase purchase : purchases) {
      String day = DateTimeFormatter.ofPattern("uuuu-MM-dd", Locale.US).format(purchase.day());
      NumberFormat dollars = NumberFormat.getCurrencyInstance(Locale.US);
      dollars.setGroupingUsed(false);
      String product = purchase.product().replaceAll("[;]", ",");
      page += String.format("%s;%s;%s\n", day, product, dollars.format(purchase.cents() / 100.0));
    }
    return page;
  }

  static String lean(List<Purchase> purchases) {
    StringBuilder page = new StringBuilder(64 * purchases.size());
    for (Purchase purchase : purchases) {
      int cents = purchase.cents();
      page.append(purchase.day()).append(';').append(purchase.product().replace(';', ','));
      page.append(";$")
          .append(cents / 100)
          .append('.')
          .append(cents / 10 % 10)
          .append(cents % 10)
          .append('\n');
    }
    return page.toString();
  }
}
