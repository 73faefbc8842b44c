package io.ashlar.contracts;

import static io.ashlar.storage.log.StorageCodec.recordValues;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.network.codec.Default;
import io.ashlar.network.codec.Removed;
import io.ashlar.network.codec.StoredAs;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.TypedStore;
import io.ashlar.storage.lsm.WriteBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** After a rollback, no write of either embedded store erases what the newer release has stored. */
class RollbackContractTest {
  private static final String TREE = "users";
  private static final String KEY = "ann";
  private static final Older REPLACEMENT = new Older(2, List.of());

  record OlderItem(String name) {}

  record Older(int visits, List<OlderItem> items) {}

  record NewerItem(String name, @Default("1") int count) {}

  record Newer(int visits, List<NewerItem> items, Optional<String> phone) {}

  @Removed("phone")
  record Latest(int visits, List<NewerItem> items) {}

  record WithoutItems(int visits) {}

  private static final String TEN = "0123456789";
  private static final String HUNDRED = TEN + TEN + TEN + TEN + TEN + TEN + TEN + TEN + TEN + TEN;
  private static final String THOUSAND =
      HUNDRED + HUNDRED + HUNDRED + HUNDRED + HUNDRED + HUNDRED + HUNDRED + HUNDRED + HUNDRED
          + HUNDRED;
  private static final String FIVE_THOUSAND = THOUSAND + THOUSAND + THOUSAND + THOUSAND + THOUSAND;
  private static final String LONG_TEXT =
      FIVE_THOUSAND + FIVE_THOUSAND + FIVE_THOUSAND + FIVE_THOUSAND;

  record LongDefaults(
      @Default(LONG_TEXT) String a, @Default(LONG_TEXT) String b, @Default(LONG_TEXT) String c) {}

  record LongNames(
      @StoredAs("a" + LONG_TEXT) int a,
      @StoredAs("b" + LONG_TEXT) int b,
      @StoredAs("c" + LONG_TEXT) int c) {}

  /** Each call opens the store, as a new release does. */
  enum Write {
    BTREE_PUT,
    BTREE_UPDATE,
    BTREE_COMPARE_AND_SET,
    BTREE_TRANSACTION,
    BTREE_DELETE_AND_PUT,
    LSM_PUT,
    LSM_EXPIRING_PUT,
    LSM_UPDATE,
    LSM_COMPARE_AND_SET,
    LSM_BATCH,
    LSM_BATCH_DELETE_AND_PUT,
    LSM_BATCH_DELETE_RANGE_AND_PUT,
    LSM_DELETE_AND_PUT;

    boolean isLsm() {
      return name().startsWith("LSM");
    }
  }

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = ".*DELETE.*")
  void writeThatWouldEraseAPartFailsWithoutEffect(Write write) {
    for (String part : List.of("phone", "items.count")) {
      Newer stored = part.equals("phone") ? user(1, "555") : user(0, null);
      store(write, stored);

      assertThatIllegalStateException()
          .isThrownBy(() -> replace(write, REPLACEMENT))
          .withMessageContainingAll("erase " + part, "@Removed");

      assertThat(read(write, Newer.class)).isEqualTo(stored);
      assertThat(read(write, Older.class).visits).isOne();
    }
  }

  @ParameterizedTest
  @EnumSource
  void valueWithDefaultsStaysWritable(Write write) {
    store(write, user(1, null));

    replace(write, REPLACEMENT);

    assertThat(read(write, Older.class)).isEqualTo(REPLACEMENT);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = ".*DELETE.*")
  void deletionPasses(Write write) {
    store(write, user(0, "555"));

    replace(write, REPLACEMENT);

    assertThat(read(write, Older.class)).isEqualTo(REPLACEMENT);
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE_PUT", "LSM_PUT"})
  void removedFieldAndFieldWithoutADefaultMayBeErased(Write write) {
    store(write, user(0, "555"));

    replace(write, new Latest(2, List.of(new NewerItem("tea", 7))));
    replace(write, new WithoutItems(3));

    assertThat(read(write, WithoutItems.class).visits).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE_PUT", "LSM_PUT"})
  void typeThatIsTooLargeForADescriptionStaysUsable(Write write) {
    store(write, user(0, "555"));

    replace(write, new LongNames(1, 2, 3));
    assertThat(read(write, LongNames.class)).isEqualTo(new LongNames(1, 2, 3));
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE_PUT", "LSM_PUT"})
  void typeWhoseDefaultsDoNotFitIntoItsDescriptionStaysUsable(Write write) {
    replace(write, new LongDefaults("a", "b", "c"));
    replace(write, new LongDefaults("d", "e", "f"));

    assertThat(read(write, LongDefaults.class)).isEqualTo(new LongDefaults("d", "e", "f"));
  }

  @Test
  void transactionNotesEachVersionThatWritesInIt() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      store.useTransaction(tx -> {
        tree(store, Older.class).in(tx).put("bob", REPLACEMENT);
        tree(store, Newer.class).in(tx).put(KEY, user(1, "555"));
      });
    }

    assertThatIllegalStateException().isThrownBy(() -> replace(Write.BTREE_PUT, REPLACEMENT));
  }

  @Test
  void checkMakesNoBlindWriteConflict() {
    store(Write.BTREE_PUT, user(1, null));
    try (BTreeStore store = BTreeStore.open(directory);
        Transaction tx = store.begin(Isolation.SERIALIZABLE)) {
      Tree<String, Older> users = tree(store, Older.class);
      users.in(tx).put(KEY, REPLACEMENT);
      users.put(KEY, new Older(9, List.of()));

      tx.commit();

      assertThat(users.get(KEY)).isEqualTo(REPLACEMENT);
    }
  }

  private static Newer user(int count, String phone) {
    return new Newer(1, List.of(new NewerItem("tea", count)), Optional.ofNullable(phone));
  }

  private void store(Write write, Newer value) {
    replace(write.isLsm() ? Write.LSM_PUT : Write.BTREE_PUT, value);
  }

  private <V> V read(Write write, Class<V> type) {
    if (write.isLsm()) {
      try (LsmStore store = LsmStore.open(directory)) {
        return store.typed(TREE, strings(), recordValues(type)).get(KEY);
      }
    }
    try (BTreeStore store = BTreeStore.open(directory)) {
      return tree(store, type).get(KEY);
    }
  }

  private static <V> Tree<String, V> tree(BTreeStore store, Class<V> type) {
    return store.tree(TREE, strings(), recordValues(type));
  }

  private <V> void replace(Write write, V value) {
    @SuppressWarnings("unchecked") // Records have no subclasses.
    Class<V> type = (Class<V>) value.getClass();
    if (write.isLsm()) {
      try (LsmStore store = LsmStore.open(directory)) {
        TypedStore<String, V> users = store.typed(TREE, strings(), recordValues(type));
        switch (write) {
          case LSM_PUT -> users.put(KEY, value);
          case LSM_EXPIRING_PUT -> users.put(KEY, value, Duration.ofDays(1));
          case LSM_UPDATE -> users.update(KEY, _ -> value);
          case LSM_COMPARE_AND_SET -> users.compareAndSet(KEY, users.get(KEY), value);
          case LSM_BATCH ->
              store.write(
                  new WriteBatch()
                      .delete(users, "bob")
                      .deleteRange(users, "a", KEY)
                      .put(users, KEY, value));
          case LSM_BATCH_DELETE_AND_PUT ->
              store.write(new WriteBatch().delete(users, KEY).put(users, KEY, value));
          case LSM_BATCH_DELETE_RANGE_AND_PUT ->
              store.write(new WriteBatch().deleteRange(users, KEY, null).put(users, KEY, value));
          default -> {
            users.update(KEY, _ -> null);
            users.put(KEY, value);
          }
        }
      }
      return;
    }
    try (BTreeStore store = BTreeStore.open(directory)) {
      Tree<String, V> users = tree(store, type);
      switch (write) {
        case BTREE_PUT -> users.put(KEY, value);
        case BTREE_UPDATE -> users.update(KEY, _ -> value);
        case BTREE_COMPARE_AND_SET -> users.compareAndSet(KEY, users.get(KEY), value);
        case BTREE_TRANSACTION -> store.useTransaction(tx -> users.in(tx).put(KEY, value));
        default ->
            store.useTransaction(tx -> {
              users.in(tx).delete(KEY);
              users.in(tx).put(KEY, value);
            });
      }
    }
  }
}
