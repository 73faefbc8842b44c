package io.ashlar.examples.shop.catalog;

import io.swagger.v3.oas.annotations.Parameter;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.Size;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The filters, the order and the position of a list. Null selects the default. */
record ProductQuery(
    @Parameter(description = "Parts of the name or category, in any order") @Size(max = 100)
        @Nullable String q,
    @Nullable String category,
    @Nullable Long minPriceCents,
    @Nullable Long maxPriceCents,
    @Parameter(description = "id, name or priceCents; descending with a leading -")
        @Nullable String sort,
    @Min(1) @Max(100) @Nullable Integer limit,
    @Parameter(description = "The value of next from the previous page") @Nullable String cursor) {

  static final List<String> PARAMETERS =
      Stream.of(ProductQuery.class.getRecordComponents()).map(RecordComponent::getName).toList();
}
