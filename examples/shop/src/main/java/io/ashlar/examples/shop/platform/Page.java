package io.ashlar.examples.shop.platform;

import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A part of a list.
 *
 * @param next the cursor of the next page, or null on the last one
 */
public record Page<T>(List<T> items, @Schema(types = {"string", "null"}) @Nullable String next) {
  /**
   * Creates a page from a query for {@code limit + 1} rows. The extra row shows that there is a
   * next page.
   */
  public static <T> Page<T> of(List<T> rows, int limit, Function<T, Cursor> position) {
    return rows.size() <= limit
        ? new Page<>(rows, null)
        : new Page<>(rows.subList(0, limit), position.apply(rows.get(limit - 1)).encode());
  }

  /** {@return the same page with converted items} */
  public <R> Page<R> map(Function<T, R> conversion) {
    return new Page<>(items.stream().map(conversion).toList(), next);
  }
}
