package io.ashlar.storage.lsm.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.entry.Entry;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DeadRangesTest {
  /** For ranges in which no value has expired. */
  private static final long NEVER = Long.MIN_VALUE;

  private final DeadRanges dead = new DeadRanges(Entry.ORDER, 2);

  private void write(String key) {
    dead.written(Entry.bytes(key), 0, key.length());
  }

  private void find(String from, String to, long sequence) {
    dead.search(Entry.bytes(from)).end(Entry.bytes(to), sequence, NEVER);
  }

  private @Nullable String around(String key, long snapshot) {
    DeadRanges.Range range = dead.around(Entry.bytes(key), 0, key.length(), snapshot);
    return range == null
        ? null
        : Entry.text(range.from(), 0, range.from().length)
            + "-"
            + Entry.text(range.to(), 0, range.to().length);
  }

  @Test
  void readersSkipARecordedRange() {
    find("b", "m", 5);

    assertThat(around("b", 5)).isEqualTo("b-m");
    assertThat(around("l", 9)).isEqualTo("b-m");
    assertThat(around("l", 4)).as("an older reader may see values there").isNull();
    assertThat(around("a", 9)).isNull();
    assertThat(around("m", 9)).isNull();
  }

  @Test
  void endsARangeBeforeAKeyThatIsWritten() {
    assertThat(dead.isEmpty()).isTrue();
    find("b", "m", 5);
    assertThat(dead.isEmpty()).isFalse();

    write("z");
    write("f");
    assertThat(around("e", 9)).isEqualTo("b-f");
    assertThat(around("f", 9)).isNull();
    assertThat(around("g", 9)).isNull();
    write("b");
    assertThat(around("b", 9)).isNull();
  }

  @Test
  void endsASearchBeforeAKeyWrittenMeanwhile() {
    DeadRanges.Search search = dead.search(Entry.bytes("b"));
    write("k");
    write("f");
    write("a");
    search.end(Entry.bytes("m"), 5, NEVER);

    assertThat(around("b", 9)).isEqualTo("b-f");

    DeadRanges.Search given = dead.search(Entry.bytes("p"));
    given.close();
    given.end(Entry.bytes("q"), 5, NEVER);
    assertThat(around("p", 9)).as("given up").isNull();
  }

  @Test
  void joinsRangesThatTouchAndForgetsTheOldest() {
    find("b", "d", 5);
    find("d", "f", 6);
    assertThat(around("b", 9)).isEqualTo("b-f");

    find("m", "n", 7);
    find("p", "q", 8);

    assertThat(around("b", 9)).isNull();
    assertThat(around("m", 9)).isEqualTo("m-n");
    assertThat(around("p", 9)).isEqualTo("p-q");
  }

  @Test
  void aJoinedRangeHasTheLatestExpiry() {
    dead.search(Entry.bytes("b")).end(Entry.bytes("d"), 5, 100);
    dead.search(Entry.bytes("d")).end(Entry.bytes("f"), 5, 300);
    dead.search(Entry.bytes("f")).end(Entry.bytes("h"), 5, 200);
    write("g");

    DeadRanges.Range range = dead.around(Entry.bytes("b"), 0, 1, 9);

    assertThat(range).isNotNull();
    assertThat(range.expiryMillis()).isEqualTo(300);
    assertThat(around("b", 9)).isEqualTo("b-g");
  }

  @Tag("generated")
  @Seeds(50)
  void neverHidesAValue(SeededRandom random) {
    DeadRanges ranges = new DeadRanges(Entry.ORDER, 5);
    TreeSet<String> live = new TreeSet<>();
    for (int sequence = 0; sequence < 300; sequence++) {
      String key = "%02d".formatted(random.nextInt(50));
      int choice = random.nextInt(4);
      if (choice == 0) {
        ranges.written(Entry.bytes(key), 0, 2);
        live.add(key);
      } else if (choice < 3) {
        live.remove(key);
      } else if (!live.contains(key)) {
        String next = live.higher(key);
        ranges
            .search(Entry.bytes(key))
            .end(Entry.bytes(next == null ? "99" : next), sequence, NEVER);
      }
      for (String value : live) {
        assertThat(ranges.around(Entry.bytes(value), 0, 2, sequence)).as(value).isNull();
      }
    }
  }
}
