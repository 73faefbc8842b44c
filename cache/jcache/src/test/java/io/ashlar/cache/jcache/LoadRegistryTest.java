package io.ashlar.cache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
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
}
