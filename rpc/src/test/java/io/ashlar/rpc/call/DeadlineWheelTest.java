package io.ashlar.rpc.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Deadlines in virtual time. */
class DeadlineWheelTest {
  private final Simulation simulation = Simulation.of(1);
  private final DeadlineWheel wheel = new DeadlineWheel(simulation.executor(), simulation.ticker());

  private final class Entry extends DeadlineWheel.Timer {
    final long deadline;
    long fired = -1;
    Runnable action = () -> {};

    Entry(long deadline) {
      this.deadline = deadline;
    }

    @Override
    protected void onDeadline() {
      assertThat(fired).isEqualTo(-1);
      fired = now();
      action.run();
    }
  }

  private long now() {
    return simulation.ticker().getAsLong();
  }

  @Seeds(20)
  @Tag("generated")
  void firesWithinATickOfTheDeadlineUnlessRemoved(SeededRandom random) {
    List<Entry> kept = new ArrayList<>();
    List<Entry> removed = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      long wait = random.nextInt(10) == 0 ? 0 : (long) (Math.pow(random.nextDouble(), 3) * 2e10);
      Entry entry = new Entry(now() + wait);
      if (random.nextInt(3) == 0) {
        // An entry that a callback adds must not postpone the wake-up for all earlier deadlines.
        entry.action =
            () -> {
              Entry next = new Entry(now() + random.nextLong(5_000_000_000L));
              wheel.add(next, next.deadline);
              kept.add(next);
            };
      }
      wheel.add(entry, entry.deadline);
      if (random.nextInt(3) > 0) {
        wheel.remove(entry);
        wheel.remove(entry);
        removed.add(entry);
      } else {
        kept.add(entry);
      }
      simulation.runFor(Duration.ofNanos(random.nextInt(20_000_000)));
    }

    simulation.runFor(Duration.ofSeconds(30));

    for (Entry entry : kept) {
      assertThat(entry.fired)
          .isBetween(entry.deadline, entry.deadline + 2 * DeadlineWheel.TICK_NANOS);
    }
    assertThat(removed).allMatch(entry -> entry.fired == -1);
    assertThat(wheel.size()).isZero();
    assertThat(simulation.runUntilIdle(Duration.ofNanos(1))).isTrue();
  }

  @Test
  void callbackMayAddAndRemoveOthers() {
    Entry last = new Entry(5_000_000);
    Entry victim = new Entry(1_000_000);
    Entry first = new Entry(1_000_000);
    wheel.add(first, first.deadline);
    wheel.add(victim, victim.deadline);
    first.action =
        () -> {
          wheel.remove(victim);
          wheel.add(last, last.deadline);
        };

    simulation.runFor(Duration.ofSeconds(1));

    assertThat(first.fired).isPositive();
    assertThat(victim.fired).isEqualTo(-1);
    assertThat(last.fired).isPositive();
  }

  /** All calls to a server that hangs, at a hundred thousand a second. */
  @Test
  @Timeout(60)
  void manyDeadlinesOfOneSlotFireInOnePass() {
    long revolution = 512 * DeadlineWheel.TICK_NANOS;
    List<Entry> due = new ArrayList<>();
    List<Entry> later = new ArrayList<>();
    for (int i = 0; i < 300_000; i++) {
      due.add(new Entry(1));
      later.add(new Entry(1 + revolution));
    }
    due.forEach(entry -> wheel.add(entry, entry.deadline));
    later.forEach(entry -> wheel.add(entry, entry.deadline));

    simulation.runFor(Duration.ofSeconds(1));

    assertThat(due).allMatch(entry -> entry.fired > 0);
    assertThat(wheel.size()).isEqualTo(later.size());
  }

  @Test
  void entryCannotBeAddedTwice() {
    Entry entry = new Entry(1);
    wheel.add(entry, 1);

    assertThatThrownBy(() -> wheel.add(entry, 1)).isInstanceOf(IllegalStateException.class);
  }

  /** Calls that end in time cost no wake-up of their own. */
  @Test
  void wakesUpOnlyForSlotsThatAreNotEmpty() {
    long before = simulation.trace().count();
    for (int i = 0; i < 1_000; i++) {
      Entry entry = new Entry(now() + 10_000_000_000L);
      wheel.add(entry, entry.deadline);
      wheel.remove(entry);
      simulation.runFor(Duration.ofMillis(20));
    }

    assertThat(simulation.trace().count() - before).isLessThan(10);
  }
}
