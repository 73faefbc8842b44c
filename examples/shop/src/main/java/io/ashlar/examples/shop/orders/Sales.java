package io.ashlar.examples.shop.orders;

import io.ashlar.examples.shop.contract.Catalog;
import io.ashlar.examples.shop.platform.Problems;
import java.util.List;
import java.util.Optional;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Repository;

/**
 * The tables of sales, which are the source of truth. A sale has one row for each unit, so it
 * cannot sell more than it has. A unique constraint allows one unit for each buyer.
 */
@Repository
class Sales {
  private final JdbcClient jdbc;
  private final Catalog catalog;

  Sales(JdbcClient jdbc, Catalog catalog) {
    this.catalog = catalog;
    this.jdbc = jdbc;
  }

  @Cacheable("sales")
  Sale get(String id) {
    return find(id).orElseThrow(() -> Problems.of(HttpStatus.NOT_FOUND, "There is no such sale."));
  }

  Optional<Sale> find(String id) {
    return jdbc.sql("SELECT * FROM sale WHERE id = ?").param(id).query(Sale.class).optional();
  }

  /** Does nothing if the id exists. */
  void create(Sale sale) {
    jdbc.sql(
            """
            WITH created AS (
              INSERT INTO sale VALUES (:id, :productId, :productName, :units, :priceCents, :payWithinSeconds)
              ON CONFLICT DO NOTHING RETURNING id, units)
            INSERT INTO sale_unit (sale, number) SELECT id, generate_series(1, units) FROM created
            """)
        .paramSource(sale)
        .update();
  }

  /**
   * Assigns a free unit to an order, in the caller's transaction. Concurrent buyers skip each
   * other's rows, so they do not queue at one counter.
   *
   * @return false if no unit is free
   * @throws DuplicateKeyException if the buyer already has one
   */
  boolean take(String sale, String buyer, String orderId) {
    return jdbc.sql(
                """
                UPDATE sale_unit SET buyer = ?, order_id = ? WHERE (sale, number) = (
                  SELECT sale, number FROM sale_unit WHERE sale = ? AND buyer IS NULL AND state = 'OPEN' LIMIT 1 FOR UPDATE SKIP LOCKED)
                """)
            .params(buyer, orderId, sale)
            .update()
        == 1;
  }

  /** Frees the unit of a cancelled order. Idempotent. */
  void giveBack(String sale, String orderId) {
    jdbc.sql("UPDATE sale_unit SET buyer = NULL, order_id = NULL WHERE order_id = ?")
        .param(orderId)
        .update();
    returnClosedUnits(sale);
  }

  /** Ends a sale. Its orders remain, and its free units return to the catalog. Idempotent. */
  void close(String sale) {
    jdbc.sql("UPDATE sale_unit SET state = 'CLOSED' WHERE sale = ? AND state = 'OPEN'")
        .param(sale)
        .update();
    returnClosedUnits(sale);
  }

  boolean hasEnded(String sale) {
    String open = "SELECT 1 FROM sale_unit WHERE sale = ? AND state = 'OPEN' LIMIT 1";
    return jdbc.sql(open).param(sale).query(Integer.class).optional().isEmpty();
  }

  private void returnClosedUnits(String sale) {
    long productId = find(sale).orElseThrow().productId();
    String closed =
        "SELECT number FROM sale_unit WHERE sale = ? AND state = 'CLOSED' AND buyer IS NULL";
    for (int number : jdbc.sql(closed).param(sale).query((row, index) -> row.getInt(1)).list()) {
      catalog.restock("unit " + number + " of " + sale, productId);
      jdbc.sql("UPDATE sale_unit SET state = 'RETURNED' WHERE sale = ? AND number = ?")
          .params(sale, number)
          .update();
    }
  }

  /**
   * Returns the id of a buyer's order. It reads with an update that changes nothing, because the
   * commit of an update waits for the replica, so a failover cannot lose the returned order.
   */
  Optional<String> orderOf(String sale, String buyer) {
    return jdbc.sql(
            "UPDATE sale_unit SET state = state WHERE sale = ? AND buyer = ? RETURNING order_id")
        .params(sale, buyer)
        .query((row, number) -> row.getString(1))
        .optional();
  }

  /** Returns a name for each unit that is not for sale: its buyer, or else its number. */
  List<String> buyers(String sale) {
    return jdbc.sql(
            "SELECT coalesce(buyer, number::text) FROM sale_unit WHERE sale = ? AND (buyer IS NOT NULL OR state <> 'OPEN')")
        .param(sale)
        .query((row, number) -> row.getString(1))
        .list();
  }
}
