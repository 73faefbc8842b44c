package io.ashlar.storage.btree.table;

import static io.ashlar.storage.btree.table.Condition.atLeast;
import static io.ashlar.storage.btree.table.Condition.equal;
import static io.ashlar.storage.btree.table.Condition.isNull;
import static io.ashlar.storage.btree.table.Condition.less;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.ConflictException;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TableTest {
  record Customer(long id, String email) {}

  record CustomerWithCity(long id, String email, String city) {}

  record Order(long id, Long customerId, String status, int cents) {}

  record Cents(int cents) {}

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final BTreeStore store = BTreeStore.open(disk.getPath("/shop"));
  private final Table<Customer> customers = customers().open(store);
  private final Table<Order> orders =
      Table.builder("orders", Order.class)
          .primaryKey("id")
          .foreignKey(customers, "customerId")
          .coveringIndex(List.of("status"), "cents")
          .check("positive_amount", order -> order.cents > 0)
          .open(store);

  private static TableBuilder<Customer> customers() {
    return Table.builder("customers", Customer.class)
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

  @ParameterizedTest
  @EnumSource(Isolation.class)
  void orphanIsRejectedWhicheverTransactionCommitsFirst(Isolation isolation) {
    Consumer<Transaction> addOrder = tx -> orders.insert(tx, new Order(1, 1L, "new", 5));
    Consumer<Transaction> deleteCustomer = tx -> customers.delete(tx, 1);

    assertThat(race(isolation, deleteCustomer, addOrder)).hasMessageContaining("is not in table");
    addAnn();
    assertThat(race(isolation, addOrder, deleteCustomer)).hasMessageContaining("still referenced");
  }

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
    assertThat(store.<Long>read(view -> view.tree("$table/customers/email!").size())).isEqualTo(1);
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
  void newReleaseAppendsAColumnAndAnIndexAndTheOldOneIsRejected() {
    store.update(tx ->
        LongStream.range(2, 1_200)
            .forEach(id -> customers.insert(tx, new Customer(id, id + "@example.com"))));

    Table<CustomerWithCity> next =
        Table.builder("customers", CustomerWithCity.class)
            .primaryKey("id")
            .index("city")
            .open(store);

    assertThat(store.read(next.query().where(isNull("city"))::count)).isEqualTo(1_199);
    assertThat(store.read(Snapshot::treeNames))
        .containsExactly("$table/customers", "$table/customers/city", "$tables");
    assertThatThrownBy(() -> store.update(tx -> customers.delete(tx, 2)))
        .hasMessageContaining("migrated");
    assertThatThrownBy(() -> customers().open(store)).hasMessageContaining("can only be appended");
    assertThatThrownBy(() ->
            Table.builder("customers", CustomerWithCity.class).primaryKey("email").open(store))
        .hasMessageContaining("primary key id");
  }

  @Test
  void constraintThatStoredRowsViolateIsNotAdopted() {
    store.update(tx -> List.of(1, 2).forEach(id -> orders.insert(tx, new Order(id, 1L, "new", 5))));

    assertThatThrownBy(() ->
            Table.builder("orders", Order.class).primaryKey("id").unique("status").open(store))
        .hasMessageContaining("(status)=(new) already exists");

    assertThat(store.read(orders.query().where(equal("customerId", 1))::count)).isEqualTo(2);
    assertThatThrownBy(() -> store.update(tx -> customers.delete(tx, 1)))
        .hasMessageContaining("referenced");
  }

  @Test
  void migrationThatACrashInterruptsBeginsAgain() {
    store.update(tx ->
        LongStream.range(2, 600)
            .forEach(id -> customers.insert(tx, new Customer(id, id + "@example.com"))));
    List<CrashFileSystem> images = new ArrayList<>();
    disk.onOperation(
        operation -> images.add(disk.crash(CrashPolicy.PROCESS_KILL, new SplittableRandom(0))));
    customers().index("email", "id").open(store);

    for (CrashFileSystem image : List.copyOf(images)) {
      try (BTreeStore recovered = BTreeStore.open(image.getPath("/shop"))) {
        Table<Customer> reopened = customers().open(recovered);
        recovered.update(tx -> reopened.delete(tx, 2));
        customers().index("email", "id").open(recovered);
        assertThat(recovered.<Long>read(view -> view.tree("$table/customers/email,id").size()))
            .isEqualTo(598);
      }
    }
  }

  @Test
  void foreignKeyHoldsEvenIfItsTableIsNotOpened() {
    store.update(tx -> orders.insert(tx, new Order(1, 1L, "new", 5)));
    store.close();

    try (BTreeStore reopened = BTreeStore.open(disk.getPath("/shop"))) {
      Table<Customer> alone = customers().open(reopened);
      assertThatThrownBy(() -> reopened.update(tx -> alone.delete(tx, 1)))
          .hasMessageContaining("referenced");
      assertThatThrownBy(() ->
              Table.builder("other", Order.class)
                  .primaryKey("id")
                  .foreignKey(customers, "id")
                  .open(reopened))
          .hasMessageContaining("is not in");
    }
  }

  @Test
  void droppedTableLeavesNothingAndFreesItsParent() {
    store.update(tx -> orders.insert(tx, new Order(1, 1L, "new", 5)));
    assertThatThrownBy(() -> store.update(customers::drop))
        .hasMessageContaining("drop table orders first");

    store.update(orders::drop);
    store.update(customers::drop);

    assertThat(store.read(Snapshot::treeNames)).isEmpty();
  }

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

    assertThatThrownBy(() -> customers().open(store)).hasMessageContaining("no definition");
  }

  @Test
  void removedEnumConstantIsNamed() {
    enum Before {
      PAID,
      SHIPPED
    }
    enum After {
      NEW,
      PAID
    }
    record Old(int id, Before state) {}
    record New(int id, After state) {}
    Table<Old> old = Table.builder("states", Old.class).primaryKey("id").open(store);
    store.update(tx ->
        Stream.of(Before.values())
            .forEach(state -> old.insert(tx, new Old(state.ordinal(), state))));

    Table<New> next = Table.builder("states", New.class).primaryKey("id").open(store);

    assertThat(store.<New>read(view -> next.get(view, 0)).state).isEqualTo(After.PAID);
    assertThatThrownBy(() -> store.read(view -> next.get(view, 1)))
        .hasMessageContaining("column state has the stored value SHIPPED");
  }

  @Test
  void bytesAndNumbersKeepTheirValuesInKeys() {
    record Blob(byte[] key, double weight, BigDecimal price, boolean flag, byte[] content) {}
    Table<Blob> blobs =
        Table.builder("blobs", Blob.class).primaryKey("key", "weight", "price", "flag").open(store);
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
    mistakes.put("tags has the type List", () -> Table.builder("t", Nested.class));
    mistakes.put("letters, digits", () -> Table.builder("a/b", Order.class));
    mistakes.put("needs a primaryKey", () -> Table.builder("t", Order.class).open(store));
    mistakes.put("no column mail, only id,email", () -> customers().index("mail"));
    mistakes.put("one or more", () -> customers().index());
    mistakes.put("distinct", () -> customers().index("id", "id"));
    mistakes.put("two checks", () -> customers().check("a", row -> true).check("a", row -> true));
    mistakes.put("has the types [STRING]", () -> customers().foreignKey(orders, "email"));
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
}
