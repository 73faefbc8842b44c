package io.ashlar.storage.btree.table;

import static io.ashlar.storage.btree.table.Condition.atLeast;
import static io.ashlar.storage.btree.table.Condition.equal;
import static io.ashlar.storage.btree.table.Condition.isNull;
import static io.ashlar.storage.btree.table.Condition.less;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.ConflictException;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class TableTest {
  record Customer(long id, String email) {}

  record Order(long id, Long customerId, String status, int cents) {}

  record Cents(int cents) {}

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final BTreeStore store = BTreeStore.open(disk.getPath("/shop"));
  private final Table<Customer> customers = Tables.create(store, customers().build());
  private final Table<Order> orders =
      Tables.create(
          store,
          TableDefinition.builder("orders", Order.class)
              .primaryKey("id")
              .foreignKey(customers().build(), "customerId")
              .coveringIndex(List.of("status"), "cents")
              .check("positive_amount", order -> order.cents > 0)
              .build());

  private static TableDefinitionBuilder<Customer> customers() {
    return TableDefinition.builder("customers", Customer.class)
        .primaryKey("id")
        .notNull("email")
        .unique("email");
  }

  @BeforeEach
  void addAnn() {
    store.update(tx -> customers.insert(tx, new Customer(1, "ann@example.com")));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void violationNamesConstraintTableAndKeyAndChangesNothing() {
    store.update(tx -> {
      orders.insert(tx, new Order(1, 1L, "new", 5));
      assertThatThrownBy(() -> customers.insert(tx, new Customer(1, "bob@example.com")))
          .hasMessage(
              "PRIMARY KEY constraint customers_pkey is violated in table customers: the key (id)=(1) already exists");
      assertThatThrownBy(() -> customers.insert(tx, new Customer(2, "ann@example.com")))
          .hasMessageContaining(
              "UNIQUE constraint customers_email_key", "(email)=(ann@example.com)");
      assertThatThrownBy(() -> customers.update(tx, new Customer(1, null)))
          .hasMessageContaining("NOT NULL constraint customers_email_not_null", "(id)=(1)");
      assertThatThrownBy(() -> orders.insert(tx, new Order(2, 1L, "new", 0)))
          .hasMessageContaining("CHECK constraint positive_amount", "table orders", "(id)=(2)");
      assertThatThrownBy(() -> orders.insert(tx, new Order(2, 9L, "new", 5)))
          .hasMessageContaining("(customerId)=(9) is not in table customers");
      assertThatThrownBy(() -> customers.delete(tx, 1))
          .isInstanceOfSatisfying(
              ConstraintViolationException.class,
              e -> assertThat(e.constraint()).isEqualTo("orders_customerId_fkey"))
          .hasMessageContaining("(id)=(1) is still referenced from table orders");
    });

    assertThat(store.read(customers.query()::list))
        .containsExactly(new Customer(1, "ann@example.com"));
    assertThat(store.read(orders.query()::count)).isEqualTo(1);
  }

  /** Asserts that of two overlapping transactions the second conflicts, and returns its retry. */
  private Throwable race(
      Isolation isolation, Consumer<Transaction> first, Consumer<Transaction> second) {
    Transaction winner = store.begin(isolation);
    Transaction loser = store.begin(isolation);
    first.accept(winner);
    second.accept(loser);
    winner.commit();
    assertThatThrownBy(loser::commit).isInstanceOf(ConflictException.class);
    return catchThrowable(() -> store.update(isolation, second));
  }

  /** Guards against this pitfall: two transactions commit an orphan. */
  @ParameterizedTest
  @EnumSource(Isolation.class)
  void orphanIsRejectedWhicheverTransactionCommitsFirst(Isolation isolation) {
    Consumer<Transaction> addOrder = tx -> orders.insert(tx, new Order(1, 1L, "new", 5));
    Consumer<Transaction> deleteCustomer = tx -> customers.delete(tx, 1);

    assertThat(race(isolation, deleteCustomer, addOrder)).hasMessageContaining("is not in table");
    addAnn();
    assertThat(race(isolation, addOrder, deleteCustomer)).hasMessageContaining("still referenced");
  }

  /** Guards against this pitfall: uniqueness is checked only against the snapshot. */
  @ParameterizedTest
  @EnumSource(Isolation.class)
  void duplicateIsRejectedUnderConcurrency(Isolation isolation) {
    assertThat(
            race(
                isolation,
                tx -> customers.insert(tx, new Customer(2, "b")),
                tx -> customers.insert(tx, new Customer(3, "b"))))
        .hasMessageContaining("UNIQUE");
    assertThat(
            race(
                isolation,
                tx -> customers.insert(tx, new Customer(4, "c")),
                tx -> customers.insert(tx, new Customer(4, "d"))))
        .hasMessageContaining("PRIMARY KEY");
  }

  /** Guards against this pitfall: concurrent updates leave a stale index entry. */
  @ParameterizedTest
  @EnumSource(Isolation.class)
  void concurrentUpdatesLeaveOneIndexEntry(Isolation isolation) {
    assertThat(
            race(
                isolation,
                tx -> customers.update(tx, new Customer(1, "b")),
                tx -> customers.update(tx, new Customer(1, "c"))))
        .isNull();

    assertThat(store.read(customers.query().where(atLeast("email", ""))::list))
        .containsExactly(new Customer(1, "c"));
    assertThat(store.<Long>read(view -> view.tree("$table/1/email!").size())).isEqualTo(1);
  }

  @Test
  void insertsOfDifferentRowsDoNotConflictEvenAfterAPlannedQuery() {
    Transaction tx = store.begin(Isolation.SERIALIZABLE);
    assertThat(orders.query().where(equal("status", "paid")).list(tx)).isEmpty();
    orders.insert(tx, new Order(1, customers.getForUpdate(tx, 1).id, "paid", 5));

    store.update(other -> orders.insert(other, new Order(2, 1L, "new", 5)));

    tx.commit();
  }

  @Test
  void plannerCountsEntriesAndExplainsItsChoice() {
    store.update(tx ->
        LongStream.range(0, 1_000)
            .forEach(id ->
                orders.insert(
                    tx, new Order(id, id < 3 ? 1L : null, id % 100 == 0 ? "new" : "sent", 5))));
    Query<Order> all = orders.query();

    assertThat(plan(all.where(equal("id", 7))))
        .startsWith("type=const possible_keys=[orders_pkey] key=orders_pkey rows=1 lookups=0");
    assertThat(plan(all.where(equal("status", "new"))))
        .isEqualTo(
            """
            type=ref possible_keys=[orders_status_cents_idx] key=orders_status_cents_idx rows=10 lookups=10 sort=no
              not orders_pkey: there is no condition on its first column, id
              not orders_customerId_idx: there is no condition on its first column, customerId\
            """);
    assertThat(plan(all.where(equal("status", "sent"))))
        .contains("type=ALL", "990 entries and looks up each row: cost 4950 against 1020");
    assertThat(plan(all.where(equal("status", "sent")).select(Cents.class)))
        .contains("type=ref", "rows=990 lookups=0");
    assertThat(plan(all.where(equal("status", "new").or(equal("status", "paid")))))
        .contains("type=range", "rows=10 ");
    assertThat(plan(all.where(equal("status", "new").or(equal("customerId", 1)))))
        .contains("type=ALL", "a branch of the OR");
    assertThat(plan(all.where(less("id", 500)).where(equal("customerId", 1))))
        .contains("key=orders_customerId_idx rows=3 ");
    assertThat(plan(all.orderByDescending("status").limit(5)))
        .contains("type=index", "rows=5 lookups=5 sort=no");
    assertThat(plan(all.orderBy("cents"))).contains("type=ALL", "sort=yes");
    assertThat(plan(all.where(equal("id", 7).and(isNull("status")))))
        .contains("a unique key finds the row");
  }

  private String plan(Query<?> query) {
    return store.read(query::explain).toString();
  }

  @Test
  void manyBranchesStayCorrect() {
    Condition few =
        IntStream.range(0, 20).mapToObj(id -> equal("id", id)).reduce(Condition::or).orElseThrow();
    Condition many =
        IntStream.range(1, 20_000)
            .mapToObj(id -> equal("id", id))
            .reduce(Condition::or)
            .orElseThrow();

    assertThat(store.read(customers.query().where(few.and(many))::count)).isEqualTo(1);
    assertThat(less("a", 1).or(isNull("b")).and(equal("c", 2)))
        .hasToString("((a < 1 OR b IS NULL) AND c = 2)");
  }

  @Test
  void foreignKeyHoldsEvenIfItsTableIsNotOpened() {
    store.update(tx -> orders.insert(tx, new Order(1, 1L, "new", 5)));
    store.close();

    try (BTreeStore reopened = BTreeStore.open(disk.getPath("/shop"))) {
      Table<Customer> alone = customers().build().open(reopened);
      assertThatThrownBy(() -> reopened.update(tx -> alone.delete(tx, 1)))
          .hasMessageContaining("referenced");
    }
  }

  /** Guards against this pitfall: an update meets its row again in an index. */
  @Test
  void updateInsideForEachMeetsEachRowOnce() {
    store.update(tx -> orders.insert(tx, new Order(1, 1L, "a", 5)));
    Query<Order> byStatus =
        orders.query().where(atLeast("status", "a").and(less("status", "axxx")));

    store.update(tx ->
        byStatus.forEach(tx, row -> orders.update(tx, new Order(1, 1L, row.status + "x", 5))));

    List<Order> rows = new ArrayList<>();
    try (Snapshot view = store.snapshot()) {
      orders.query().forEach(view, rows::add);
    }
    assertThat(rows).containsExactly(new Order(1, 1L, "ax", 5));
  }

  @Test
  void rowsWithoutTheirDefinitionAreNotReinterpreted() {
    store.update(tx -> tx.tree("$tables").deleteRange(null, null));

    assertThatThrownBy(() -> customers().build().open(store)).hasMessageContaining("no definition");
  }

  @Test
  @Tag("ci")
  void bytesAndNumbersKeepTheirValuesInKeys() {
    record Blob(byte[] key, double weight, BigDecimal price, boolean flag, byte[] content) {}
    Table<Blob> blobs =
        Tables.create(
            store,
            TableDefinition.builder("blobs", Blob.class)
                .primaryKey("key", "weight", "price", "flag")
                .build());
    byte[] key = {0, 1, 2, -1};
    store.update(
        tx -> blobs.insert(tx, new Blob(key, 2, new BigDecimal("3.00"), true, new byte[100_000])));

    Blob found = store.read(view -> blobs.get(view, key, 2, 3, true));

    assertThat(found)
        .usingRecursiveComparison()
        .isEqualTo(new Blob(key, 2, new BigDecimal("3.00"), true, new byte[100_000]));
    assertThatThrownBy(() -> store.update(tx -> blobs.insert(tx, found)))
        .hasMessageContaining("000102ff");
  }

  @Test
  void mistakesInDeclarationsAndQueriesAreNamed() {
    record Nested(List<String> tags) {}
    record WrongCents(String cents) {}
    record RequiredCustomer(long customerId) {}
    record Validated(long id) {
      Validated {
        throw new IllegalStateException("own validation");
      }
    }
    store.update(tx -> orders.insert(tx, new Order(1, null, "new", 5)));
    Map<String, Runnable> mistakes = new LinkedHashMap<>();
    mistakes.put("tags has the type List", () -> TableDefinition.builder("t", Nested.class));
    mistakes.put("letters, digits", () -> TableDefinition.builder("a/b", Order.class));
    mistakes.put("needs a primaryKey", () -> TableDefinition.builder("t", Order.class).build());
    mistakes.put("no column mail, only id,email", () -> customers().index("mail"));
    mistakes.put("one or more", () -> customers().index());
    mistakes.put("distinct", () -> customers().index("id", "id"));
    mistakes.put("two checks", () -> customers().check("a", row -> true).check("a", row -> true));
    mistakes.put(
        "has the types [STRING]",
        () -> TableDefinition.builder("t", Order.class).foreignKey(customers().build(), "status"));
    mistakes.put("the table itself", () -> customers().foreignKey(customers().build(), "id"));
    mistakes.put(
        "must include the primary key",
        () -> orders.query().orderBy("cents").after(new Order(1, null, "new", 5)));
    mistakes.put(
        "must be selected",
        () -> orders.query().orderBy("id").select(Cents.class).after(new Cents(5)));
    mistakes.put("7 is a String", () -> orders.query().where(equal("id", "7")));
    mistakes.put("has the type int", () -> orders.query().where(equal("cents", 1L << 40)));
    mistakes.put("is null", () -> store.read(view -> orders.get(view, (Object) null)));
    mistakes.put("2 values were given", () -> store.read(view -> orders.get(view, 1, 2)));
    mistakes.put("limit=-1", () -> orders.query().limit(-1));
    mistakes.put("not a String", () -> orders.query().select(WrongCents.class));
    mistakes.put(
        "use a wrapper type",
        () -> store.read(orders.query().select(RequiredCustomer.class)::list));
    mistakes.put("own validation", () -> store.read(orders.query().select(Validated.class)::list));
    mistakes.put("has no index x", () -> store.read(view -> orders.shape(view, "x")));

    mistakes.forEach(
        (message, mistake) -> assertThatThrownBy(mistake::run).hasMessageContaining(message));
    assertThat(orders.query()).hasToString("Query[id,customerId,status,cents of orders]");
  }

  @Test
  void upsertInsertsOrReplacesAndKeepsTheConstraints() {
    store.update(tx -> {
      customers.upsert(tx, new Customer(1, "a"));
      customers.upsert(tx, new Customer(2, "b"));
      assertThatThrownBy(() -> customers.upsert(tx, new Customer(3, "b")))
          .hasMessageContaining("UNIQUE");
    });

    assertThat(store.read(customers.query().orderBy("email")::list))
        .containsExactly(new Customer(1, "a"), new Customer(2, "b"));
  }

  @Test
  void inReadsOnlyTheListedKeys() {
    store.update(tx ->
        LongStream.range(0, 100).forEach(id -> orders.insert(tx, new Order(id, null, "new", 5))));
    Condition listed = Condition.in("id", List.of(70, 3, 3, 500));

    assertThat(store.read(orders.query().where(listed).orderBy("id")::list))
        .extracting(Order::id)
        .containsExactly(3L, 70L);
    assertThat(plan(orders.query().where(listed))).contains("type=range", "rows=2 ");
    assertThat(store.read(orders.query().where(Condition.in("status", List.of()))::list)).isEmpty();
    assertThat(listed).hasToString("id IN (70, 3, 3, 500)");
  }

  @Seeds(value = 20, quick = 8)
  void pagesAddUpToTheWholeResultWithTiesNullsAndMixedDirections(SeededRandom random) {
    store.update(tx ->
        LongStream.range(0, 60)
            .forEach(id ->
                orders.insert(
                    tx,
                    new Order(
                        id,
                        random.nextBoolean() ? 1L : null,
                        random.nextInt(4) == 0 ? null : "s".repeat(random.nextInt(3)),
                        1 + random.nextInt(3)))));
    Query<Order> query = orders.query();
    for (String column : List.of("status", "customerId", "cents", "id")) {
      if (column.equals("id") || random.nextBoolean()) {
        query = random.nextBoolean() ? query.orderBy(column) : query.orderByDescending(column);
      }
    }
    List<Order> paged = new ArrayList<>(store.read(query.limit(7)::list));
    for (int page = 0; page < 10; page++) {
      paged.addAll(store.read(query.limit(7).after(paged.get(paged.size() - 1))::list));
    }

    assertThat(paged).isEqualTo(store.read(query::list));
  }

  /**
   * The planner once forgot the fixed tenant, and sorted all of its remaining rows for each page.
   */
  @ParameterizedTest
  @ValueSource(ints = {1_000, 10_000})
  void nextPageReadsOnlyItsOwnRows(int rows) {
    record Event(int tenant, int id, int time, String text) {}
    try (BTreeStore small =
        BTreeStore.open(
            disk.getPath("/events"),
            BTreeOptions.builder().pageBytes(512).memoryBytes(32 << 10).build())) {
      Table<Event> events =
          Tables.create(
              small,
              TableDefinition.builder("events", Event.class)
                  .primaryKey("tenant", "id")
                  .index("tenant", "time")
                  .build());
      small.update(tx ->
          IntStream.range(0, rows)
              .forEach(id -> events.insert(tx, new Event(id % 2, id, id / 8, "x".repeat(50)))));
      small.checkpoint();
      Query<Event> page =
          events
              .query()
              .where(equal("tenant", 1))
              .orderBy("tenant")
              .orderBy("time")
              .orderBy("id")
              .limit(3);
      long before = small.stats().pagesRead();

      assertThat(small.read(page.after(new Event(1, 77, 9, ""))::list))
          .extracting(Event::id)
          .containsExactly(79, 81, 83);
      assertThat(small.stats().pagesRead() - before).isLessThan(35);
    }
  }
}
