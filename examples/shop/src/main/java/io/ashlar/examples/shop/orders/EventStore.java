package io.ashlar.examples.shop.orders;

import static java.util.Objects.requireNonNull;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Repository;
import tools.jackson.databind.json.JsonMapper;

/**
 * The events of all orders: one append-only stream for each order, and one projection. Each method
 * joins the caller's transaction. Axon is a complete library for this.
 *
 * <p>A writer appends at the version that it has read, and the primary key lets only one of two
 * concurrent writers succeed.
 *
 * <p>A projection cannot simply remember the last value of a serial column. Transactions take their
 * numbers before they commit, so number 7 can become visible after number 8, and would be skipped.
 * Each event therefore has a flag that says whether it has been projected. Within one stream the
 * numbers do increase, because a writer has seen the previous event.
 */
@Repository
class EventStore {
  private static final int MAX_PROJECTED = 500;

  /** The stored type is the record's name, so a record must keep its name. */
  private static final Map<String, Class<?>> TYPES =
      Stream.of(OrderEvent.class.getPermittedSubclasses())
          .collect(Collectors.toMap(Class::getSimpleName, type -> type));

  /**
   * A stored event.
   *
   * @param version its place in the order's stream, from 1
   * @param seq unique among all streams, with gaps
   */
  record Recorded(String orderId, int version, long seq, Instant time, OrderEvent event) {}

  private final JdbcTemplate jdbc;

  EventStore(JdbcTemplate jdbc) {
    this.jdbc = jdbc;
  }

  /** Returns an order's events, the oldest first. */
  List<Recorded> load(String orderId) {
    return jdbc.query(
        "SELECT * FROM order_event WHERE order_id = ? ORDER BY version", EventStore::read, orderId);
  }

  /** Appends events, or returns false if the stream has grown beyond the expected version. */
  boolean append(String orderId, int expectedVersion, List<OrderEvent> events) {
    String sql =
        "INSERT INTO order_event (order_id, version, type, payload) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING";
    int version = expectedVersion;
    for (OrderEvent event : events) {
      String type = event.getClass().getSimpleName();
      // Only the first insert can conflict, because its row makes other writers wait.
      if (jdbc.update(sql, orderId, ++version, type, JsonMapper.shared().writeValueAsString(event))
          == 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Passes some new events to the projection, and returns whether more may be waiting. The flags
   * commit with the projection's writes, and the row locks make the instances take turns.
   */
  boolean project(Consumer<Recorded> projection) {
    String sql = "SELECT * FROM order_event WHERE NOT is_projected ORDER BY seq LIMIT ? FOR UPDATE";
    List<Recorded> events = jdbc.query(sql, EventStore::read, MAX_PROJECTED);
    for (Recorded recorded : events) {
      projection.accept(recorded);
      jdbc.update(
          "UPDATE order_event SET is_projected = true WHERE order_id = ? AND version = ?",
          recorded.orderId(),
          recorded.version());
    }
    return events.size() == MAX_PROJECTED;
  }

  private static Recorded read(ResultSet row, int index) throws SQLException {
    String type = row.getString("type");
    Class<?> eventClass = requireNonNull(TYPES.get(type), () -> "unknown event type " + type);
    return new Recorded(
        row.getString("order_id"),
        row.getInt("version"),
        row.getLong("seq"),
        row.getTimestamp("recorded_at").toInstant(),
        (OrderEvent) JsonMapper.shared().readValue(row.getString("payload"), eventClass));
  }
}
