package io.ashlar.storage.lsm.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObjectPoolTest {
  private final ObjectPool<Object> spares = new ObjectPool<>();

  @Test
  void handsOutEachReturnedObjectOnce() {
    Object object = new Object();
    assertThat(spares.take()).isNull();

    assertThat(spares.give(object)).isTrue();

    assertThat(spares.take()).isSameAs(object);
    assertThat(spares.take()).isNull();
  }

  @Test
  void givesAnObjectToAnotherThread() throws InterruptedException {
    Object object = new Object();
    for (int i = 0; i < 3; i++) { // Neighbouring threads have different places.
      Thread giver = new Thread(() -> spares.give(object));
      giver.start();
      giver.join();

      assertThat(spares.take()).isSameAs(object);
    }
  }

  @Test
  void rejectsObjectsBeyondItsCapacityAndKeepsTheRest() {
    List<Object> kept = new ArrayList<>();
    Object object = new Object();
    while (spares.give(object)) {
      kept.add(object);
      object = new Object();
    }

    List<Object> taken = new ArrayList<>();
    spares.takeAll(taken::add);

    assertThat(taken).containsExactlyInAnyOrderElementsOf(kept).hasSizeGreaterThanOrEqualTo(8);
    assertThat(spares.take()).isNull();
  }
}
