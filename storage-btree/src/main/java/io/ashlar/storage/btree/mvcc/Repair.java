package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.btree.cow.ReadableEntries;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.btree.page.MetaPage;
import io.ashlar.storage.btree.page.PageFile;
import io.ashlar.storage.btree.page.Pager;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Copies the readable entries of a corrupt store to a new one: first its last checkpoint, then the
 * commits in its log.
 */
public final class Repair {
  private static final int BATCH_BYTES = 1 << 20;

  private final Engine target;
  private WriteSet batch = new WriteSet();

  private Repair(Engine target) {
    this.target = target;
  }

  /** Copies a store without changing it, and returns a description of each loss. */
  public static List<String> run(Path from, Path to) {
    StoreFiles.requireNoStore(to);
    BTreeOptions reading = BTreeOptions.builder().readOnly(true).build();
    List<String> losses = new ArrayList<>();
    try (StoreDirectory source = StoreDirectory.lockToRead(from, StoreKind.BTREE);
        PageFile file = StoreFiles.open(source, reading);
        Engine target =
            Engine.open(to, BTreeOptions.builder().pageBytes(file.pageBytes()).build())) {
      Repair repair = new Repair(target);
      MetaPage meta = file.meta().committed();
      ReadableEntries.read(
          new PageTree(new Pager(file, new BitSet(), BATCH_BYTES), meta.root()),
          repair::add,
          losses::add);
      repair.commit(repair.batch);
      // Each commit is copied at once, so that corruption costs only the later ones.
      Replay commits = new Replay(/* maxBytes= */ 0, (writes, count) -> repair.commit(writes));
      try (RedoLog log =
          new RedoLog(source.resolve(StoreFiles.LOG), file.meta(), reading, commits)) {
        log.droppedTail().ifPresent(tail -> losses.add("possibly the last commits: " + tail));
      } catch (CorruptionException e) {
        losses.add("the last commits: " + e.getMessage());
      }
      target.checkpoint();
    }
    return losses;
  }

  private void add(Cell entry) {
    batch.put(entry);
    if (batch.bytes() >= BATCH_BYTES) {
      commit(batch);
      batch = new WriteSet();
    }
  }

  private void commit(WriteSet writes) {
    target.commit(writes, latest -> {}, Durability.OS_BUFFERED);
  }
}
