package io.ashlar.examples.shop.orders;

import io.ashlar.examples.shop.platform.Money;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;

/** A flash sale: some units of a product at a special price, one for each buyer. Immutable. */
record Sale(
    String id,
    long productId,
    String productName,
    int units,
    long priceCents,
    int payWithinSeconds) {
  /** The fields that an administrator sets. */
  @Schema(name = "SaleInput")
  record Input(
      long productId,
      @Min(1) @Max(1_000) int units,
      @Min(1) @Max(100_000_000) long priceCents,
      @Min(1) @Max(86_400) int payWithinSeconds) {}

  Input input() {
    return new Input(productId, units, priceCents, payWithinSeconds);
  }

  String price() {
    return Money.format(priceCents);
  }
}
