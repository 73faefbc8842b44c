package io.ashlar.storage.btree.table;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.ConflictException;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MigrationTest {
  record Customer(long id, String email) {}

  record Order(long id, Long customerId) {}

  private static final TableDefinition<Customer> CUSTOMERS = customers("customers").build();
  private static final TableDefinition<Customer> UNIQUE =
      customers("customers").unique("email").build();
  private static final TableDefinition<Order> ORDERS = orders(CUSTOMERS);
  private static final BTreeOptions OPTIONS =
      BTreeOptions.builder().logBytes(32 << 10).reserveBytes(0).executor(Runnable::run).build();

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final BTreeStore store = BTreeStore.open(disk.getPath("/shop"), OPTIONS);
  private final Table<Customer> customers = Tables.create(store, CUSTOMERS);
  private final Table<Order> orders = Tables.create(store, ORDERS);

  private static TableDefinitionBuilder<Customer> customers(String name) {
    return TableDefinition.builder(name, Customer.class).primaryKey("id");
  }

  private static TableDefinition<Order> orders(TableDefinition<?> parent) {
    return TableDefinition.builder("orders", Order.class)
        .primaryKey("id")
        .foreignKey(parent, "customerId")
        .build();
  }

  @BeforeEach
  void fill() {
    store.update(tx -> {
      LongStream.range(0, 500)
          .forEach(id -> customers.insert(tx, new Customer(id, id + "@example.com")));
      orders.insert(tx, new Order(1, 1L));
      orders.insert(tx, new Order(2, null));
    });
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Seeds(1)
  @Tag("ci")
  void powerLossAtAnyPointLeavesTheOldOrTheNewSchema(SeededRandom random) {
    Consumer<Migration> changes =
        migration -> {
          migration.drop("orders");
          migration.alter(CUSTOMERS, UNIQUE, row -> row);
        };
    List<CrashPolicy> policies =
        Tier.current() == Tier.QUICK
            ? List.of(CrashPolicy.TORN_SECTORS)
            : List.of(CrashPolicy.values());
    List<CrashFileSystem> images = new ArrayList<>();
    disk.onOperation(
        operation -> policies.forEach(policy -> images.add(disk.crash(policy, random))));
    Tables.schema(3, changes).migrate(store);
    images.add(disk.crash(CrashPolicy.LOSE_UNSYNCED, random));

    List<Integer> versions = new ArrayList<>();
    for (CrashFileSystem image : List.copyOf(images)) {
      try (BTreeStore recovered = BTreeStore.open(image.getPath("/shop"), OPTIONS)) {
        versions.add(Schema.version(recovered));
        if (Schema.version(recovered) == 2) {
          Tables.schema(2, migration -> migration.create(ORDERS))
              .migrate(recovered); // The old release starts.
          assertThat(recovered.read(Snapshot::treeNames))
              .noneMatch(tree -> tree.startsWith("$table/3"));
          assertThat(recovered.read(CUSTOMERS.open(recovered).query()::count)).isEqualTo(500);
          assertThat(recovered.read(ORDERS.open(recovered).query()::count)).isEqualTo(2);
        }
        Tables.schema(3, changes).migrate(recovered);
        assertThat(recovered.read(UNIQUE.open(recovered).query().orderBy("email")::list))
            .hasSize(500);
        assertThat(recovered.read(Snapshot::treeNames))
            .containsExactly("$table/3", "$table/3/email!", "$tables");
        recovered.check();
      }
    }
    assertThat(versions).hasSizeGreaterThan(20).startsWith(2).endsWith(3);
  }

  @Test
  void failedMigrationChangesNothing() {
    record TextKey(String id) {}
    Map<String, Consumer<Migration>> mistakes = new LinkedHashMap<>();
    mistakes.put("already exists; alter", migration -> migration.create(CUSTOMERS));
    mistakes.put("has no table typo", migration -> migration.drop("typo"));
    mistakes.put(
        "declares [unique /email!]", migration -> migration.alter(UNIQUE, CUSTOMERS, row -> row));
    mistakes.put(
        "(email)=(0) already exists",
        migration ->
            migration.alter(CUSTOMERS, UNIQUE, row -> new Customer(row.id, "" + row.id % 499)));
    mistakes.put("returned null", migration -> migration.alter(CUSTOMERS, UNIQUE, row -> null));
    mistakes.put(
        "(1) is not in table customers",
        migration ->
            migration.alter(CUSTOMERS, CUSTOMERS, row -> new Customer(row.id + 2, row.email)));
    mistakes.put(
        "(-1) is not in table customers",
        migration -> migration.alter(ORDERS, ORDERS, row -> new Order(row.id, -1L)));
    mistakes.put("has no table customers", migration -> migration.drop("customers"));
    mistakes.put(
        "types [LONG]",
        migration ->
            migration.alter(
                CUSTOMERS,
                TableDefinition.builder("customers", TextKey.class).primaryKey("id").build(),
                row -> new TextKey(row.email)));
    mistakes.put(
        "one of its changes has failed",
        migration -> assertThatThrownBy(() -> migration.alter(CUSTOMERS, UNIQUE, row -> null)));
    mistakes.put(
        "written during its migration",
        migration -> {
          migration.alter(CUSTOMERS, UNIQUE, row -> row);
          store.update(tx -> customers.update(tx, new Customer(1, "late")));
        });
    List<String> trees = store.read(Snapshot::treeNames);

    mistakes.forEach((message, mistake) -> {
      assertThatThrownBy(() -> Tables.schema(3, mistake).migrate(store))
          .hasMessageContaining(message);
      assertThat(store.read(Snapshot::treeNames)).isEqualTo(trees);
      assertThat(store.read(customers.query()::count)).isEqualTo(500);
    });
    Tables.schema(3, migration -> {}).rollBack(store, migration -> migration.drop("orders"));
    assertThat(Schema.version(store)).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource(Isolation.class)
  void writeFromBeforeAMigrationCannotCommitAfterIt(Isolation isolation) {
    Transaction early = store.begin(isolation);
    customers.insert(early, new Customer(-1, "1@example.com"));

    Tables.schema(3, migration -> migration.alter(CUSTOMERS, UNIQUE, row -> row)).migrate(store);

    assertThatThrownBy(early::commit).isInstanceOf(ConflictException.class);
    assertThatThrownBy(() -> store.update(tx -> customers.delete(tx, 2)))
        .hasMessageContaining("migrated");
    store.update(tx -> orders.insert(tx, new Order(3, 2L)));
  }

  @Test
  void renamedParentKeepsItsChildrenAndDroppedTablesLeaveNothing() {
    TableDefinition<Customer> renamed = customers("clients").build();
    Tables.schema(
            3,
            migration -> {
              migration.alter(ORDERS, orders(renamed), row -> row);
              migration.alter(CUSTOMERS, renamed, row -> row);
            })
        .migrate(store);
    Table<Customer> clients = renamed.open(store);
    assertThatThrownBy(() -> store.update(tx -> clients.delete(tx, 1)))
        .hasMessageContaining("still referenced");
    assertThatThrownBy(() -> CUSTOMERS.open(store)).hasMessageContaining("only [clients, orders]");

    Tables.schema(4, migration -> List.of("clients", "orders").forEach(migration::drop))
        .migrate(store);
    assertThat(store.read(Snapshot::treeNames)).containsExactly("$tables");
  }

  /** Opening once dropped constraints, and accepted records that could not hold the stored rows. */
  @Test
  void openingRejectsEveryDifferenceThatMattersAndWritesNothing() {
    enum Stored {
      OPEN,
      REFUNDED
    }
    enum Reordered {
      REFUNDED,
      OPEN
    }
    enum Fewer {
      OPEN
    }
    record Row(int id, Stored state, Integer count) {}
    record ReorderedRow(int id, Reordered state, Integer count) {}
    record FewerRow(int id, Fewer state, Integer count) {}
    record PrimitiveRow(int id, Stored state, int count) {}
    record SwappedRow(int id, Integer count, Stored state) {}
    Tables.create(store, define(Row.class));
    long commits = store.stats().commits();

    define(ReorderedRow.class).open(store);
    assertThatThrownBy(() -> define(FewerRow.class).open(store))
        .hasMessageContaining("ENUM(OPEN,REFUNDED)");
    assertThatThrownBy(() -> define(PrimitiveRow.class).open(store))
        .hasMessageContaining("count INT not null");
    assertThatThrownBy(() -> define(SwappedRow.class).open(store))
        .hasMessageContaining("column 2 count");
    assertThatThrownBy(() ->
            TableDefinition.builder("orders", Order.class).primaryKey("id").build().open(store))
        .hasMessageContaining("foreign key orders_customerId_fkey");
    assertThat(store.stats().commits()).isEqualTo(commits);
  }

  @Test
  void definitionThatOmitsAUniqueConstraintDoesNotOpenTheTable() {
    Tables.schema(3, migration -> migration.alter(CUSTOMERS, UNIQUE, row -> row)).migrate(store);

    assertThatThrownBy(() -> CUSTOMERS.open(store)).hasMessageContaining("unique /email!");
  }

  /** Rows once showed a default from their constructor, while queries saw the stored null. */
  @Test
  void recordThatChangesStoredValuesIsRejectedUntilTheyAreMigrated() {
    record Plain(int id, String plan) {}
    record Defaulted(int id, String plan) {
      Defaulted {
        plan = plan == null ? "free" : plan;
      }
    }
    record Prefixed(int id, String plan) {
      Prefixed {
        plan = "plan-" + plan;
      }
    }
    Table<Plain> plain = Tables.create(store, define(Plain.class));
    store.update(tx -> plain.insert(tx, new Plain(1, null)));
    TableDefinition<Defaulted> defaulted = define(Defaulted.class);
    Table<Prefixed> prefixed = define(Prefixed.class).open(store);

    assertThatThrownBy(() -> store.read(defaulted.open(store).query()::list))
        .hasMessageContaining("changes the stored value of column plan");
    assertThatThrownBy(() -> store.update(tx -> prefixed.insert(tx, new Prefixed(2, "a"))))
        .hasMessageContaining("changes the stored value");
    Tables.migrate(store, migration -> migration.alter(defaulted, defaulted, row -> row));
    assertThat(
            store.read(defaulted.open(store).query().where(Condition.equal("plan", "free"))::count))
        .isEqualTo(1);
  }

  private static <R extends Record> TableDefinition<R> define(Class<R> row) {
    return TableDefinition.builder("t", row).primaryKey("id").build();
  }

  @Test
  void rejectsAnOlderReleaseAndOneWithOtherMigrations() {
    Consumer<Migration> nothing = migration -> {};
    Schema older = Schema.of("1", nothing);

    assertThatThrownBy(() -> older.migrate(store)).hasMessageContaining("[1, 2]");
    assertThatThrownBy(() -> older.rollBack(store, nothing)).hasMessageContaining("[1, 2]");
    assertThatThrownBy(() -> older.then("merged", nothing).then("2", nothing).migrate(store))
        .hasMessageContaining("only at the end");
    assertThatIllegalArgumentException().isThrownBy(() -> older.then("1", nothing));
    assertThatIllegalArgumentException().isThrownBy(() -> older.then("a\nb", nothing));
  }

  @Test
  void salvagedTableOpensOnlyAfterItsRebuild() throws IOException {
    store.update(
        tx -> tx.tree("other").put(new byte[1], "needle".repeat(2_000).getBytes(ISO_8859_1)));
    store.close();
    Path pages = disk.getPath("/shop/pages");
    Files.writeString(
        pages, Files.readString(pages, ISO_8859_1).replace("needle", "??????"), ISO_8859_1);
    assertThat(BTreeStore.salvage(disk.getPath("/shop"), disk.getPath("/copy"))).isNotEmpty();

    try (BTreeStore copy = BTreeStore.open(disk.getPath("/copy"), OPTIONS)) {
      assertThatThrownBy(() -> CUSTOMERS.open(copy)).hasMessageContaining("Schema.rebuild");

      Schema.rebuild(copy, CUSTOMERS);
      // Deleting a customer relies on the index of the orders.
      assertThatThrownBy(() -> CUSTOMERS.open(copy)).hasMessageContaining("[orders]");
      Schema.rebuild(copy, ORDERS);

      assertThat(copy.read(CUSTOMERS.open(copy).query()::count)).isEqualTo(500);
      assertThat(Schema.version(copy)).isEqualTo(2);
    }
  }

  @Test
  void interruptedSalvageCannotBeOpened() {
    store.close();
    Path copy = disk.getPath("/copy");
    disk.inject(FileFault.ioError(), operation -> operation.toString().contains("/copy/log/"));
    assertThatThrownBy(() -> BTreeStore.salvage(disk.getPath("/shop"), copy))
        .isInstanceOf(StorageException.class);
    disk.clearFaults();

    assertThatThrownBy(() -> BTreeStore.open(copy)).hasMessageContaining("unfinished copy");
  }
}
