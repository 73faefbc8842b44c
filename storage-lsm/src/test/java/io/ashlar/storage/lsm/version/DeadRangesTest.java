package io.ashlar.storage.lsm.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.entry.Entry;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DeadRangesTest {
  /** For ranges in which no value has expired. */
  private static final long NEVER = Long.MIN_VALUE;

  private final DeadRanges dead = new DeadRanges(Entry.ORDER);

  @BeforeEach
  void giveMemory() {
    dead.setMaxBytes(1 << 20);
  }

  private void write(String key) {
    dead.written(Entry.bytes(key), 0, key.length());
  }

  private void find(String from, String to, long sequence) {
    search(from, to).end(sequence, NEVER);
  }

  private DeadRanges.Search search(String first, String last) {
    return dead.search(Entry.bytes(first), Entry.bytes(last));
  }

  private @Nullable String around(String key, long snapshot) {
    DeadRanges.Range range = dead.around(Entry.bytes(key), 0, key.length(), snapshot);
    return range == null
        ? null
        : Entry.text(range.after, 0, range.after.length)
            + "-"
            + Entry.text(range.before, 0, range.before.length);
  }

  @Test
  void readersSkipTheKeysBetweenTheBoundsOfARecordedRange() {
    find("b", "m", 5);

    assertThat(around("c", 5)).isEqualTo("b-m");
    assertThat(around("l", 9)).isEqualTo("b-m");
    assertThat(around("l", 4)).as("an older reader may see values there").isNull();
    assertThat(around("b", 9)).isNull();
    assertThat(around("m", 9)).isNull();
  }

  @Test
  void splitsARangeAtAKeyThatIsWritten() {
    assertThat(dead.isEmpty()).isTrue();
    find("b", "m", 5);
    assertThat(dead.isEmpty()).isFalse();

    write("z");
    write("f");

    assertThat(around("e", 9)).isEqualTo("b-f");
    assertThat(around("f", 9)).isNull();
    assertThat(around("g", 9)).isEqualTo("f-m");
  }

  @Test
  void joinsTwoRangesOnlyIfTheKeyBetweenThemIsDead() {
    find("b", "m", 5);
    write("f");

    DeadRanges.Search stopped = search("e", "g");
    stopped.stopAt(Entry.bytes("f"));
    stopped.end(6, NEVER);
    assertThat(around("f", 9)).isNull();

    find("f", "f", 7);
    assertThat(around("f", 9)).isEqualTo("b-m");
    assertThat(around("c", 6)).isNull();
  }

  @Test
  void endsASearchBeforeAKeyWrittenMeanwhile() {
    DeadRanges.Search search = search("b", "m");
    write("k");
    write("f");
    write("a");

    search.end(5, NEVER);

    assertThat(around("c", 9)).isEqualTo("b-f");
    DeadRanges.Search abandoned = search("p", "r");
    abandoned.close();
    abandoned.end(5, NEVER);
    assertThat(around("q", 9)).isNull();
  }

  @Test
  void evictsFragmentsBeforeTheRangesThatReadersSkip() {
    dead.setMaxBytes(20_000);
    find("a", "c", 5);
    for (int i = 0; i < 60; i++) {
      find("m", "n", 5); // Each recording allows further splits.
    }

    for (int i = 1000; i < 4000; i++) {
      write("m" + i);
      assertThat(dead.memoryBytes()).isLessThanOrEqualTo(20_000);
    }

    assertThat(around("b", 9)).isEqualTo("a-c");
  }

  /** Fails if each of the writes that refill a deleted range splits it again. */
  @Test
  void oneRecordingAllowsOnlyAFewSplits() {
    find("m", "n", 5);

    for (int i = 1000; i < 4000; i++) {
      write("m" + i);
      assertThat(around("m" + i, 9)).isNull();
    }

    assertThat(dead.memoryBytes()).isLessThan(10_000);
  }

  @Test
  void aJoinedRangeHasTheLatestExpiry() {
    search("b", "d").end(5, 100);
    search("d", "f").end(5, 300);
    search("f", "h").end(5, 200);
    write("g");

    DeadRanges.Range range = dead.around(Entry.bytes("c"), 0, 1, 9);

    assertThat(range).isNotNull();
    assertThat(range.expiryMillis).isEqualTo(300);
    assertThat(around("c", 9)).isEqualTo("b-g");
  }

  @Tag("generated")
  @Seeds(50)
  void neverHidesAValue(SeededRandom random) {
    dead.setMaxBytes(100L << random.nextInt(8));
    TreeSet<String> live = new TreeSet<>();
    for (int sequence = 0; sequence < 300; sequence++) {
      int number = random.nextInt(50);
      String key = "%02d".formatted(number);
      boolean writes = random.nextInt(4) == 0;
      if (writes) {
        write(key);
        live.add(key);
      } else if (random.nextBoolean()) {
        live.remove(key);
      } else {
        DeadRanges.Search search = search(key, "%02d".formatted(number + random.nextInt(20)));
        live.forEach(value -> search.stopAt(Entry.bytes(value)));
        search.end(sequence, NEVER);
      }

      for (String value : live) {
        assertThat(around(value, sequence)).as(value).isNull();
      }
    }
  }
}
