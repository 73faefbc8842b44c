package io.ashlar.examples.shop.catalog;

import static java.util.Objects.requireNonNullElse;

import io.ashlar.examples.shop.platform.Cursor;
import io.ashlar.examples.shop.platform.Page;
import io.ashlar.examples.shop.platform.Problems;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Repository;

/** The table of products. Values are always bound as parameters, and never become SQL. */
@Repository
class Products {
  private static final int DEFAULT_LIMIT = 24;

  /** A column cannot be a parameter, so a client chooses among these. */
  private static final Map<String, Column> SORTABLE =
      Map.of(
          "id", new Column("id", "bigint", Product::id),
          "name", new Column("name", "text", Product::name),
          "priceCents", new Column("price_cents", "bigint", Product::priceCents));

  private record Column(String name, String type, Function<Product, Object> value) {}

  private final JdbcClient jdbc;

  Products(JdbcClient jdbc) {
    this.jdbc = jdbc;
  }

  Optional<Product> find(long id) {
    return jdbc.sql("SELECT * FROM product WHERE id = ?").param(id).query(Products::map).optional();
  }

  Page<Product> list(ProductQuery query) {
    String sort = requireNonNullElse(query.sort(), "id");
    boolean descending = sort.startsWith("-");
    String field = sort.substring(descending ? 1 : 0);
    Column column = SORTABLE.get(field);
    if (column == null) {
      throw Problems.invalid("sort", "must be one of " + new TreeSet<>(SORTABLE.keySet()));
    }
    Where where = new Where();
    for (String word : requireNonNullElse(query.q(), "").strip().split("\\s+", -1)) {
      if (!word.isEmpty()) {
        where.add(
            "strpos(%s, %s) > 0".formatted(fold("name || ' ' || category"), fold("?::text")), word);
      }
    }
    where.add("category = ?", query.category());
    where.add("price_cents >= ?", query.minPriceCents());
    where.add("price_cents <= ?", query.maxPriceCents());
    if (query.cursor() != null) {
      Cursor after = Cursor.decode(query.cursor(), sort);
      where.add(
          "(%s, id) %s (?::%s, ?)".formatted(column.name, descending ? "<" : ">", column.type),
          after.value());
      where.values.add(after.id());
    }
    int limit = requireNonNullElse(query.limit(), DEFAULT_LIMIT);
    String direction = descending ? "DESC" : "ASC";
    String sql =
        "SELECT * FROM product WHERE %s ORDER BY %s %s, id %s LIMIT %s"
            .formatted(where.sql, column.name, direction, direction, limit + 1);
    return Page.of(
        jdbc.sql(sql).params(where.values).query(Products::map).list(),
        limit,
        last -> new Cursor(sort, last.id(), column.value.apply(last).toString()));
  }

  /** Returns SQL for an expression in lower case, without accents and variation selectors. */
  private static String fold(String expression) {
    String decomposed = "normalize(lower((" + expression + ") COLLATE \"und-x-icu\"), NFD)";
    return "normalize(regexp_replace("
        + decomposed
        + ", '[\\u0300-\\u036f\\ufe00-\\ufe0f]', '', 'g'), NFC)";
  }

  Product create(Product.Input input) {
    return jdbc.sql(
            """
            INSERT INTO product (name, description, category, price_cents, stock)
            VALUES (:name, :description, :category, :priceCents, :stock) RETURNING *
            """)
        .paramSource(input)
        .query(Products::map)
        .single();
  }

  /** Returns the new product, or empty if it has changed since it was read. */
  Optional<Product> replace(Product old, Product.Input input) {
    return jdbc.sql(
            """
            UPDATE product SET name = ?, description = ?, category = ?, price_cents = ?, stock = ?, version = version + 1
            WHERE id = ? AND version = ? RETURNING *
            """)
        .params(
            input.name(), input.description(), input.category(), input.priceCents(), input.stock())
        .params(old.id(), old.version())
        .query(Products::map)
        .optional();
  }

  /** Returns false if the product has changed since it was read. */
  boolean delete(Product old) {
    String delete = "DELETE FROM product WHERE id = ? AND version = ?";
    return jdbc.sql(delete).params(old.id(), old.version()).update() == 1;
  }

  /** Returns false if the product is absent, or the stock would become negative. */
  boolean addStock(long id, int units) {
    String add =
        "UPDATE product SET stock = stock + ?, version = version + 1 WHERE id = ? AND stock + ? >= 0";
    return jdbc.sql(add).params(units, id, units).update() == 1;
  }

  private static Product map(ResultSet row, int number) throws SQLException {
    return new Product(
        row.getLong("id"),
        row.getString("name"),
        row.getString("description"),
        row.getString("category"),
        row.getLong("price_cents"),
        row.getInt("stock"),
        row.getLong("version"));
  }

  /** The conditions whose values are present. */
  private static final class Where {
    final StringBuilder sql = new StringBuilder("true");
    final List<Object> values = new ArrayList<>();

    void add(String condition, @Nullable Object value) {
      if (value != null) {
        sql.append(" AND ").append(condition);
        values.add(value);
      }
    }
  }
}
