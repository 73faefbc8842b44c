package io.ashlar.cache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LoadRegistryTest {
  private final LoadRegistry<String> loads = new LoadRegistry<>();
  private final LoadRegistry.Load<String> older = loads.begin(Set.of("a", "b"));
  private final LoadRegistry.Load<String> younger = loads.begin(Set.of("a", "b"));

  @Test
  void laterLoadSupersedesAnEarlierOne() {
    loads.setBy(older, "a");
    assertThat(younger.maySet("a")).isTrue();

    loads.setBy(younger, "a");

    assertThat(older.maySet("a")).isFalse();
    assertThat(older.maySet("b")).isTrue();
  }

  @Test
  void loadCannotSetAKeyThatChangedAfterItStarted() {
    loads.changed("a");
    LoadRegistry.Load<String> next = loads.begin(Set.of("a"));

    assertThat(older.maySet("a")).isFalse();
    assertThat(younger.maySet("a")).isFalse();
    assertThat(older.maySet("b")).isTrue();
    assertThat(next.maySet("a")).isTrue();
    loads.changedAll();
    assertThat(older.maySet("b")).isFalse();
    assertThat(next.maySet("a")).isFalse();
  }

  @Test
  void endOfALoadLeavesTheOtherLoadsOfItsKeys() {
    loads.end(older);

    assertThat(older.maySet("a")).isFalse();
    assertThat(younger.maySet("a")).isTrue();
  }

  @Test
  void changesAndLoadsDoNotVisitTheLoadsOfOtherKeys() {
    AtomicInteger lookups = new AtomicInteger();
    record Key(int id, AtomicInteger lookups) {
      @Override
      public int hashCode() {
        lookups.incrementAndGet();
        return id;
      }
    }
    LoadRegistry<Key> busy = new LoadRegistry<>();
    for (int id = 1; id <= 1_000; id++) {
      busy.begin(Set.of(new Key(id, lookups)));
    }
    Key key = new Key(0, lookups);
    lookups.set(0);

    busy.changed(key);
    LoadRegistry.Load<Key> load = busy.begin(Set.of(key));
    busy.setBy(load, key);
    busy.end(load);

    assertThat(lookups).hasValueLessThan(10);
  }
}
