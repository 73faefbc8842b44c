package io.ashlar.examples.course.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.course.clock.VectorClock.Order;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class VectorClockTest {
  @Test
  void distinguishesCausallyOrderedFromConcurrentEvents() {
    VectorClock first = VectorClock.empty().increment("ada");
    VectorClock byBob = first.increment("bob");
    VectorClock byCyd = first.increment("cyd");

    assertThat(first.compareWith(byBob)).isEqualTo(Order.BEFORE);
    assertThat(byBob.compareWith(first)).isEqualTo(Order.AFTER);
    assertThat(byBob.compareWith(byCyd)).isEqualTo(Order.CONCURRENT);
    assertThat(byBob.compareWith(first.increment("bob"))).isEqualTo(Order.EQUAL);
    assertThat(byBob.merge(byCyd)).hasToString("{ada=1, bob=1, cyd=1}");
  }

  @Test
  void unknownNodeHasTheCounterZero() {
    assertThat(VectorClock.empty().get("ada")).isZero();
    assertThat(VectorClock.empty().increment("ada").counters()).containsOnlyKeys("ada");
  }

  @Test
  void equalClocksAreEqualObjects() {
    VectorClock clock = VectorClock.empty().increment("ada");

    assertThat(Set.of(clock)).contains(VectorClock.empty().increment("ada"));
    assertThat(clock).isNotEqualTo(VectorClock.empty()).isNotEqualTo("clock");
  }

  /** Compares the clocks with the true causes, which each event carries as a set. */
  @Seeds(20)
  void agreesWithTheHappenedBeforeRelation(SeededRandom random) {
    record Event(VectorClock clock, Set<Integer> causes) {}
    List<Event> latest = new ArrayList<>();
    List<Event> all = new ArrayList<>();
    for (int node = 0; node < 3; node++) {
      latest.add(new Event(VectorClock.empty(), Set.of()));
    }
    for (int number = 0; number < 60; number++) {
      int node = random.nextInt(3);
      Event own = latest.get(node);
      Event received = latest.get(random.nextInt(3));
      Set<Integer> causes = new HashSet<>(own.causes());
      causes.addAll(received.causes());
      causes.add(number);
      Event event = new Event(own.clock().merge(received.clock()).increment("node" + node), causes);
      latest.set(node, event);
      all.add(event);
    }
    for (Event one : all) {
      for (Event other : all) {
        boolean causes = other.causes().containsAll(one.causes());
        boolean caused = one.causes().containsAll(other.causes());
        Order expected =
            causes
                ? (caused ? Order.EQUAL : Order.BEFORE)
                : caused ? Order.AFTER : Order.CONCURRENT;
        assertThat(one.clock().compareWith(other.clock())).isEqualTo(expected);
      }
    }
  }
}
