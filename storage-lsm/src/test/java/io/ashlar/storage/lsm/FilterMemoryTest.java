package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.state.FilterMemory;
import io.ashlar.storage.lsm.state.OpenTable;
import io.ashlar.storage.lsm.state.ReadState;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Bloom filters stay within the memory budget. */
class FilterMemoryTest extends InMemoryStoreFixture {
  @Test
  void filtersAndIndexesStayWithinMemoryBytes() {
    LsmOptions options = options().compression(Compression.none()).build();
    int keys = 600_000;
    try (LsmStore store = LsmStore.open(directory, options)) {
      WriteBatch batch = new WriteBatch();
      for (int i = 0; i < keys; i++) {
        batch.put(key(i), VALUE);
        if (batch.count() == 500) {
          store.write(batch);
          batch.clear();
        }
      }
      store.flush();

      LsmStats stats = store.stats();
      assertThat(stats.indexBytes()).isBetween(200_000L, 600_000L);
      assertThat(stats.cacheCapacityBytes()).isGreaterThan(150_000);
      for (int i = 0; i < keys; i += 997) {
        assertThat(store.get(key(i))).isEqualTo(VALUE);
      }
    }
  }

  @Test
  void theUpperLevelsKeepTheirFilters() {
    Engine engine = new Engine(directory, options().memTableBytes(4096).build());
    for (int i = 0; i < 2_000; i++) {
      engine.writeSide().write(new WriteBatch().put(key(i), VALUE), WriteOptions.ofDefaults());
    }
    engine.writeSide().compact(null);
    engine.writeSide().write(new WriteBatch().put(key(1), VALUE), WriteOptions.ofDefaults());
    engine.writeSide().flush();
    ReadState state = engine.tree.enter();
    List<OpenTable> tables = state.tables.all();
    MemoryBudget budget = MemoryBudget.ofBytes(1 << 20);
    MemoryBudget.Share own = budget.take(4096);
    MemoryBudget.Share other = budget.take(4096);
    long indexes = tables.stream().mapToLong(table -> table.reader.indexBytes()).sum();

    other.divide(own.cacheCapacityBytes() - indexes - 1000, 0);
    new FilterMemory(own::filterBytes).fit(tables);

    assertThat(tables.get(0)).isSameAs(state.tables.level(0)[0]);
    assertThat(tables.get(0).filter.memoryBytes()).isPositive();
    assertThat(tables.get(tables.size() - 1).filter.memoryBytes()).isZero();
    state.leave();
    engine.close();
  }
}
