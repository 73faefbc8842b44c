package io.ashlar.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log in memory behaves like a sorted map from indexes to entries. */
class RaftLogTest {
  @Test
  void knowsTheEntryBeforeItsFirstOne() {
    RaftLog log = new RaftLog(7, 3, Membership.NONE);
    log.append(Cores.entry(8, 4));

    assertThat(log.termAt(7)).isEqualTo(3);
    assertThat(log.termAt(8)).isEqualTo(4);
    assertThat(log.termAt(6)).isEqualTo(-1);
    assertThat(log.termAt(9)).isEqualTo(-1);
  }

  @Test
  void rejectsAGap() {
    assertThatThrownBy(() -> new RaftLog(0, 0, Membership.NONE).append(Cores.entry(2, 1)))
        .hasMessageEndingWith("does not follow index 0");
  }

  @Test
  void sliceStaysAsItWasWhenTheLogChanges() {
    RaftLog log = new RaftLog(0, 0, Membership.NONE);
    Cores.log("112").forEach(log::append);
    List<Entry> slice = log.slice(2, 3);

    log.truncate(2);
    log.append(Cores.entry(2, 3));

    assertThat(slice).containsExactly(Cores.entry(2, 1), Cores.entry(3, 2));
    assertThat(log.slice(2, 2)).containsExactly(Cores.entry(2, 3));
  }

  private enum Step {
    @Weight(90)
    APPEND,
    @Weight(6)
    TRUNCATE,
    @Weight(3)
    FORGET,
    RESTART
  }

  /** Some seeds begin near 2^31, where an index in an int would overflow. */
  @Seeds(20)
  @Tag("generated")
  void agreesWithASortedMap(long seed) {
    SeededRandom random = SeededRandom.of(seed);
    long start = random.nextBoolean() ? 0 : (1L << 31) - 20;
    long term = start == 0 ? 0 : 1;
    RaftLog log = new RaftLog(start, term, Membership.NONE);
    TreeMap<Long, Long> terms = new TreeMap<>();
    terms.put(start, term);

    for (int step = 0; step < 2_000; step++) {
      long last = terms.lastKey();
      Step action = Choices.sample(random, Step.class);
      if (action == Step.APPEND) {
        term += random.nextInt(20) == 0 ? 1 : 0;
        log.append(Cores.entry(last + 1, term));
        terms.put(last + 1, term);
      } else if (action == Step.TRUNCATE && last > terms.firstKey()) {
        long first = terms.firstKey() + 1 + random.nextLong(last - terms.firstKey());
        first = Math.max(first, last - 30);
        log.truncate(first);
        terms.tailMap(first, true).clear();
        term = Math.max(term, terms.lastEntry().getValue()) + 1;
      } else if (action != Step.RESTART) {
        long index = terms.firstKey() + random.nextLong(last - terms.firstKey() + 1);
        log.forget(index);
        terms.headMap(index, false).clear();
      } else {
        term++;
        log.restart(last + 5, term, Membership.NONE);
        terms.clear();
        terms.put(last + 5, term);
      }
      check(log, terms, random);
    }
  }

  private static void check(RaftLog log, TreeMap<Long, Long> terms, SeededRandom random) {
    long first = terms.firstKey();
    long last = terms.lastKey();
    assertThat(log.startIndex()).isEqualTo(first);
    assertThat(log.lastIndex()).isEqualTo(last);
    long index = first + random.nextLong(last - first + 1);
    assertThat(log.termAt(index)).isEqualTo(terms.get(index));

    long term = random.nextLong(terms.get(last) + 2);
    long common = index;
    while (common > first && terms.get(common) > term) {
      common--;
    }
    assertThat(log.lastWithTermAtMost(index, term)).isEqualTo(common);
  }
}
