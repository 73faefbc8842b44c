package io.ashlar.storage.btree.examples;

import static io.ashlar.storage.log.StorageCodec.ints;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.map.BPlusTreeMap;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The other way to build MVCC: InnoDB's. A transaction changes a row <em>in place</em>, before it
 * commits, and saves the old version in its undo log. That log serves three purposes: rollback,
 * recovery, and the snapshots of readers. The last test shows why {@link BTreeStore} needs none.
 */
class UndoLogExampleTest {
  enum Level {
    READ_UNCOMMITTED,
    READ_COMMITTED,
    REPEATABLE_READ
  }

  /**
   * A row of the clustered index, with InnoDB's two hidden columns. A null value is a delete mark.
   */
  static final class Row {
    Integer value;

    /** {@code DB_TRX_ID}: the last transaction that has changed the row. */
    long trxId;

    /** {@code DB_ROLL_PTR}: the previous version, or null if there was none. */
    Row rollPointer;

    Row copy() {
      Row copy = new Row();
      copy.set(value, trxId, rollPointer);
      return copy;
    }

    void set(Integer newValue, long writer, Row previous) {
      value = newValue;
      trxId = writer;
      rollPointer = previous;
    }

    @Override
    public String toString() {
      String version = (value == null ? "deleted" : value) + " by T" + trxId;
      return rollPointer == null ? version : version + " -> " + rollPointer;
    }
  }

  /**
   * InnoDB's read view: the transactions that had committed when it was created.
   *
   * @param active the ids that had begun and not committed
   * @param nextId the first id that had not begun
   */
  record View(long creator, Set<Long> active, long nextId) {
    boolean sees(long writer) {
      return writer == creator || (writer < nextId && !active.contains(writer));
    }
  }

  /** The version that a write has replaced, or null if the write has inserted the row. */
  record UndoRecord(String key, Row previous) {}

  /** One table that is updated in place. Single-threaded: a locked row is an error, not a wait. */
  static final class InPlaceTable {
    final Map<String, Row> rows = new BPlusTreeMap<>();
    private final Map<Long, Trx> active = new TreeMap<>();
    private long nextId = 1;

    Trx begin(Level level) {
      Trx trx = new Trx(nextId++, level);
      active.put(trx.id, trx);
      return trx;
    }

    /**
     * ARIES repeats history from the redo log, and then undoes the transactions without a commit.
     */
    void recover() {
      List.copyOf(active.values()).forEach(Trx::rollback);
    }

    /** Cuts each chain after the first committed version that all read views see. */
    void purge() {
      for (Row row : rows.values()) {
        Row version = row;
        while (version != null && !isVisibleToAll(version.trxId)) {
          version = version.rollPointer;
        }
        if (version != null) {
          version.rollPointer = null;
        }
      }
      rows.values().removeIf(row -> row.value == null && isVisibleToAll(row.trxId));
    }

    private boolean isVisibleToAll(long writer) {
      return !active.containsKey(writer)
          && active.values().stream().allMatch(trx -> trx.view == null || trx.view.sees(writer));
    }

    final class Trx {
      final long id;
      private final Level level;

      /** One record for each write of this transaction, the newest first. */
      private final Deque<UndoRecord> undoLog = new ArrayDeque<>();

      private View view;

      /** The undo records that this transaction's reads have followed. */
      int undoReads;

      Trx(long id, Level level) {
        this.id = id;
        this.level = level;
      }

      /** The levels differ only in when they create a read view: never, for each read, or once. */
      Integer read(String key) {
        Row version = rows.get(key);
        if (level != Level.READ_UNCOMMITTED) {
          if (view == null || level == Level.READ_COMMITTED) {
            view = new View(id, Set.copyOf(active.keySet()), nextId);
          }
          for (; version != null && !view.sees(version.trxId); undoReads++) {
            version = version.rollPointer;
          }
        }
        return version == null ? null : version.value;
      }

      /** Saves the old version first, and then overwrites the row. Null deletes it. */
      void write(String key, Integer value) {
        Row row = rows.get(key);
        if (row != null && row.trxId != id && active.containsKey(row.trxId)) {
          throw new IllegalStateException(
              "T" + id + " must wait for the row lock of T" + row.trxId);
        }
        Row previous = row == null ? null : row.copy();
        undoLog.push(new UndoRecord(key, previous));
        rows.computeIfAbsent(key, absent -> new Row()).set(value, id, previous);
      }

      /** The rows are already in place, so a commit only ends the transaction. */
      void commit() {
        active.remove(id);
      }

      /** Restores the old versions, the newest change first. */
      void rollback() {
        for (UndoRecord undo : undoLog) {
          Row previous = undo.previous();
          if (previous == null) {
            rows.remove(undo.key());
          } else {
            rows.get(undo.key()).set(previous.value, previous.trxId, previous.rollPointer);
          }
        }
        active.remove(id);
      }
    }
  }

  private final InPlaceTable table = new InPlaceTable();

  private void commit(String key, Integer value) {
    InPlaceTable.Trx writer = table.begin(Level.READ_COMMITTED);
    writer.write(key, value);
    writer.commit();
  }

  @Test
  void readViewChoosesAVersionFromTheChain() {
    commit("Ann", 100);
    InPlaceTable.Trx repeatable = table.begin(Level.REPEATABLE_READ);
    assertThat(repeatable.read("Ann")).isEqualTo(100);
    commit("Ann", 70);
    table.begin(Level.READ_COMMITTED).write("Ann", 40); // not committed

    System.out.println("version chain: " + table.rows.get("Ann"));

    assertThat(table.rows.get("Ann")).hasToString("40 by T4 -> 70 by T3 -> 100 by T1");
    assertThat(table.begin(Level.READ_UNCOMMITTED).read("Ann")).as("a dirty read").isEqualTo(40);
    assertThat(table.begin(Level.READ_COMMITTED).read("Ann")).isEqualTo(70);
    assertThat(repeatable.read("Ann")).isEqualTo(100);
  }

  @Test
  void rollbackAppliesTheUndoLogBackwards() {
    commit("Ann", 100);
    InPlaceTable.Trx writer = table.begin(Level.REPEATABLE_READ);
    writer.write("Ann", 70);
    writer.write("Ann", null);
    writer.write("Bob", 30);
    System.out.println("before the rollback: " + table.rows);

    writer.rollback();

    System.out.println("after the rollback: " + table.rows);
    assertThat(table.rows).hasToString("{Ann=100 by T1}");
  }

  @Test
  void secondWriterOfARowNeedsALock() {
    table.begin(Level.REPEATABLE_READ).write("Ann", 70);

    assertThatThrownBy(() -> commit("Ann", 40)).hasMessage("T2 must wait for the row lock of T1");
  }

  @Test
  void recoveryUndoesTheTransactionsThatHadNotCommitted() {
    commit("Ann", 100);
    // The page of an uncommitted write can reach the disk before a crash.
    table.begin(Level.REPEATABLE_READ).write("Ann", 70);

    table.recover();

    assertThat(table.rows).hasToString("{Ann=100 by T1}");
  }

  @Test
  void longReaderBlocksThePurgeAndGetsSlower() {
    commit("Ann", 0);
    InPlaceTable.Trx report = table.begin(Level.REPEATABLE_READ);
    report.read("Ann");
    IntStream.rangeClosed(1, 100).forEach(cents -> commit("Ann", cents));
    table.purge();

    assertThat(report.read("Ann")).isZero();
    System.out.println("the report has followed " + report.undoReads + " undo records for one row");
    assertThat(report.undoReads).isEqualTo(100);

    report.commit();
    table.purge();
    assertThat(table.rows).hasToString("{Ann=100 by T102}");
  }

  /**
   * Uncommitted writes stay in their transaction, so neither a rollback nor a recovery has anything
   * to undo, and a dirty read is impossible. Old versions are the old pages. The price is that a
   * transaction must fit into memory, and that each commit copies pages.
   */
  @Test
  void btreeStoreNeedsNoUndoLog() {
    CrashFileSystem disk = CrashFileSystem.create();
    try (BTreeStore store = BTreeStore.open(disk.getPath("/bank"));
        Transaction uncommitted = store.begin(Isolation.SERIALIZABLE)) {
      store.tree("accounts", strings(), ints()).in(uncommitted).put("Ann", 70);
      assertThat(store.stats().dirtyBytes() + store.stats().logBytes()).isZero();

      store.checkpoint();
      CrashFileSystem image = disk.crash(CrashPolicy.PROCESS_KILL, new SplittableRandom(1));

      try (BTreeStore recovered = BTreeStore.open(image.getPath("/bank"))) {
        System.out.println("entries to undo after the crash: " + recovered.verify().entries());
        assertThat(recovered.verify().entries()).isZero();
      }
    }
  }
}
