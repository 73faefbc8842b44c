package io.ashlar.examples.course.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.course.clock.VectorClock.Order;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Vector clocks detect that two devices have changed a shopping cart at the same time. */
class ShoppingCartExampleTest {
  record Cart(Set<String> items, VectorClock version) {
    Cart add(String item, String device) {
      Set<String> next = new TreeSet<>(items);
      next.add(item);
      return new Cart(next, version.increment(device));
    }

    Cart merge(Cart other) {
      Set<String> union = new TreeSet<>(items);
      union.addAll(other.items);
      return new Cart(union, version.merge(other.version));
    }
  }

  @Test
  void concurrentWritesAreDetectedAndMerged() {
    Cart read = new Cart(Set.of(), VectorClock.empty()).add("milk", "phone");

    Cart phone = read.add("tea", "phone");
    Cart laptop = read.add("nuts", "laptop");
    System.out.println(phone); // Cart[items=[milk, tea], version={phone=2}]
    System.out.println(laptop); // Cart[items=[milk, nuts], version={laptop=1, phone=1}]

    // Both writes have seen the first cart and replace it, but neither has seen the other.
    assertThat(read.version().compareWith(phone.version())).isEqualTo(Order.BEFORE);
    assertThat(phone.version().compareWith(laptop.version())).isEqualTo(Order.CONCURRENT);

    Cart merged = phone.merge(laptop);
    System.out.println(merged); // Cart[items=[milk, nuts, tea], version={laptop=1, phone=2}]

    assertThat(merged.items()).containsExactly("milk", "nuts", "tea");
    assertThat(merged.version().compareWith(phone.version())).isEqualTo(Order.AFTER);
    assertThat(merged.version().compareWith(laptop.version())).isEqualTo(Order.AFTER);
  }
}
