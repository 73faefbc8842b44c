package io.ashlar.storage.lsm.memtable;

import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;

import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.Tier;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Every outcome of concurrent additions, lookups and steps must be that of some sequential order of
 * them. Fails if {@code SkipList.add} sets the link of a tower after it has published the tower, or
 * does not look again after a failed compare-and-set. Bytes are left out of the model: Lincheck
 * does not know views of byte arrays, and they are written before anybody can see them.
 */
@Tag("jdk")
@Order(1)
@Param(name = "key", gen = IntGen.class, conf = "1:5")
@Param(name = "trailer", gen = IntGen.class, conf = "1:9")
@Isolated("Lincheck changes the code of classes that others use.")
@Tag("long")
@Tag("generated")
public class SkipListLincheckTest {
  private final SkipList list =
      new SkipList(KeyComparator.bytewise(), new MemTableAllocator(new ChunkPool(0)));

  @Operation
  public void add(@Param(name = "key") int key, @Param(name = "trailer") int trailer) {
    list.add(trailer, new byte[] {(byte) key}, 0, 1, 0, 1);
  }

  /** The newest trailer of a key, or -1. */
  @Operation
  public long newest(@Param(name = "key") int key) {
    FoundEntry found = new FoundEntry();
    return list.get(new byte[] {(byte) key}, 0, 1, -1, found) ? found.trailer() : -1;
  }

  /** The first key at or after one, or -1. */
  @Operation
  public int ceiling(@Param(name = "key") int key) {
    SkipListCursor cursor = new SkipListCursor(list);
    cursor.seek(new byte[] {(byte) key}, 0, 1, -1);
    return cursor.isValid() ? cursor.key()[cursor.keyOffset()] : -1;
  }

  @Operation
  public boolean isEmpty() {
    return list.isEmpty();
  }

  @Test
  void isLinearizable() {
    new ModelCheckingOptions()
        .iterations(Tier.select(2, 2, 100))
        .invocationsPerIteration(Tier.select(10, 50, 2_000))
        .threads(2)
        .actorsPerThread(3)
        .addGuarantee(forClasses(EntryBytes.class.getName()).allMethods().ignore())
        .addGuarantee(forClasses(list.order().getClass().getName()).allMethods().ignore())
        .check(getClass());
  }
}
