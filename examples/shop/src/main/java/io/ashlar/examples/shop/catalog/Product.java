package io.ashlar.examples.shop.catalog;

import io.ashlar.examples.shop.platform.Money;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Size;

/**
 * A product.
 *
 * @param version grows with every change, including stock changes; used as the ETag
 */
record Product(
    long id,
    String name,
    String description,
    String category,
    long priceCents,
    int stock,
    long version) {

  /** The fields that a client may set. Nothing else is read from a request. */
  @Schema(name = "ProductInput")
  record Input(
      @NotBlank @Size(max = 100) String name,
      @NotNull @Size(max = 2_000) String description,
      @NotNull @Pattern(regexp = "^[a-z]{1,30}$") String category,
      @Min(1) @Max(100_000_000) long priceCents,
      @Min(0) @Max(100_000_000) int stock) {}

  /**
   * The representation in version 2 of the API, which replaces {@code priceCents} with an amount
   * and its currency.
   */
  @Schema(name = "ProductV2")
  record V2(long id, String name, String description, String category, Price price, int stock) {}

  record Price(String amount, String currency) {}

  V2 toV2() {
    return new V2(
        id, name, description, category, new Price(Money.decimal(priceCents), "USD"), stock);
  }

  String etag() {
    return "\"" + version + "\"";
  }

  String price() {
    return Money.format(priceCents);
  }

  boolean inStock() {
    return stock > 0;
  }
}
