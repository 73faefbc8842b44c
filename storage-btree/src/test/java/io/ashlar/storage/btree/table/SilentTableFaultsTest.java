package io.ashlar.storage.btree.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.log.Durability;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Uses of tables that must not lose or confuse rows without an error. */
class SilentTableFaultsTest {
  @SuppressWarnings("ArrayRecordComponent") // Rows are compared by their ids.
  record Draft(int id, byte[] text) {}

  record Link(int id, int a_b, int c, int a, int b_c) {}

  private static final TableDefinition<Draft> DRAFTS =
      TableDefinition.builder("drafts", Draft.class).primaryKey("id").build();
  private static final Draft FIRST = new Draft(1, new byte[] {1});

  private CrashFileSystem disk = CrashFileSystem.create();

  private BTreeStore open() {
    BTreeStore store =
        BTreeStore.open(
            disk.getPath("/db"),
            BTreeOptions.builder()
                .reserveBytes(0)
                .logBytes(1 << 18)
                .executor(Runnable::run)
                .build());
    Schema.of("1", migration -> migration.create(DRAFTS)).migrate(store);
    return store;
  }

  @Test
  void syncedUpsertOfAnUnchangedRowSurvivesAPowerLoss() {
    BTreeStore crashed = open();
    Table<Draft> drafts = DRAFTS.open(crashed);
    crashed.update(tx -> {
      tx.setDurability(Durability.OS_BUFFERED);
      drafts.upsert(tx, FIRST);
    });
    crashed.update(tx -> drafts.upsert(tx, FIRST));

    disk = disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1));

    try (BTreeStore store = open()) {
      List<Draft> rows = store.read(DRAFTS.open(store).query()::list);
      assertThat(rows).extracting(Draft::id).containsExactly(1);
    }
  }

  @Test
  void conditionDoesNotChangeWithTheCallersArray() {
    byte[] buffer = {1};
    Condition condition =
        Condition.equal("text", buffer).and(Condition.in("text", List.of(buffer)));
    buffer[0] = 2;

    try (BTreeStore store = open()) {
      Table<Draft> drafts = DRAFTS.open(store);
      store.update(tx -> drafts.insert(tx, FIRST));
      List<Draft> rows = store.read(drafts.query().where(condition)::list);
      assertThat(rows).extracting(Draft::id).containsExactly(1);
    }
  }

  @Test
  void foreignKeysWithTheSameNameAreRejected() {
    var parent = TableDefinition.builder("parent", Link.class).primaryKey("a", "c").build();
    var child =
        TableDefinition.builder("child", Link.class)
            .primaryKey("id")
            .foreignKey(parent, "a_b", "c")
            .foreignKey(parent, "a", "b_c");

    assertThatThrownBy(child::build).hasMessageContaining("child_a_b_c_fkey");
  }
}
