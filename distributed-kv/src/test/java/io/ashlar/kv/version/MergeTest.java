package io.ashlar.kv.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules by which cells merge. */
class MergeTest {
  private static Cell value(long counter, long writer) {
    return Cell.value(new byte[] {7}, 1_000).stamp(counter, writer, 0);
  }

  @Test
  void greaterTagWinsAndUnsignedWriterIdsBreakTies() {
    Cell low = value(5, 1);
    Cell high = value(5, -1);

    assertThat(Merge.of(low, 0, high, 0)).isSameAs(high);
    assertThat(Merge.of(high, 0, low, 0)).isSameAs(high);
    assertThat(Merge.of(high, 0, value(6, 0), 0).counter()).isEqualTo(6);
  }

  @Test
  void differentCellsUnderOneTagHaveOneWinnerInEitherOrder() {
    List<Cell> ascending =
        List.of(
            Cell.value(new byte[] {9}, Cell.NEVER).stamp(5, 1, 0),
            Cell.value(new byte[] {7}, 1_000).stamp(5, 1, 0),
            Cell.value(new byte[] {8}, 1_000).stamp(5, 1, 0),
            Cell.value(new byte[] {1}, 999).stamp(5, 1, 0),
            Cell.tombstone().stamp(5, 1, 0));

    assertThat(ascending).extracting(Cell::digest).doesNotHaveDuplicates();
    for (Cell winner : ascending) {
      for (Cell loser : ascending.subList(0, ascending.indexOf(winner))) {
        assertThat(Merge.of(loser, 0, winner, 0)).isSameAs(winner);
        assertThat(Merge.of(winner, 0, loser, 0)).isSameAs(winner);
      }
    }
  }

  @Test
  void expiredValueReplacesItselfInEitherOrder() {
    Cell live = value(5, 1);
    Cell expired = live.expired();

    assertThat(Merge.of(live, 0, expired, 0)).isSameAs(expired);
    assertThat(Merge.of(expired, 0, live, 0)).isSameAs(expired);
    assertThat(live.isLive(999)).isTrue();
    assertThat(live.isLive(1_000)).isFalse();
  }

  @Test
  void absenceBelowThePurgeFloorIsADeletion() {
    assertThat(Merge.of(null, 5, value(5, 1), 0)).isNull();
    assertThat(Merge.of(value(5, 1), 0, null, 5)).isNull();
    assertThat(Merge.of(value(6, 1), 0, null, 5)).isNotNull();
    assertThat(Merge.of(value(5, 1), 0, value(4, 1), 5).counter()).isEqualTo(4);
  }

  @Test
  void twoWritersThatReadBeforeTheyWriteNeverHaveMoreThanTwoSiblings() {
    SiblingSet stored = SiblingSet.EMPTY;
    SiblingSet[] read = {stored, stored};

    for (int counter = 1; counter < 20; counter++) {
      stored = stored.merge(0, read[counter % 2].context(), 0).with(1, counter, new byte[1]);
      read[counter % 2] = stored;
      assertThat(stored.values()).hasSizeLessThanOrEqualTo(2);
    }
  }

  @Test
  void twoValuesUnderOneForgedDotMergeEquallyInEitherOrder() {
    Cell one = Cell.siblings(5, SiblingSet.EMPTY.with(7, 5, new byte[] {0, 1}));
    Cell other = Cell.siblings(5, SiblingSet.EMPTY.with(7, 5, new byte[] {0, 2}));

    assertThat(Merge.of(one, 0, other, 0).toByteArray())
        .isEqualTo(Merge.of(other, 0, one, 0).toByteArray());
  }

  @Seeds(20)
  @Tag("generated")
  void siblingsConvergeInAnyOrder(SeededRandom random) {
    Cell[] replicas = new Cell[3];
    List<Cell> cells = new ArrayList<>();
    for (int counter = 1; counter < 30; counter++) {
      int actor = random.nextInt(3);
      SiblingSet context = SiblingSet.of(replicas[random.nextInt(3)]).context();
      replicas[actor] =
          Cell.siblings(
              counter,
              SiblingSet.of(replicas[actor])
                  .merge(0, context, 0)
                  .with(actor, counter, new byte[] {1}));
      cells.add(replicas[actor]);
    }

    Cell forwards = cells.stream().reduce(null, (one, other) -> Merge.of(one, 0, other, 0));
    Collections.shuffle(cells, new Random(random.nextLong()));
    Cell shuffled = cells.stream().reduce(null, (one, other) -> Merge.of(one, 0, other, 0));

    assertThat(shuffled.toByteArray()).isEqualTo(forwards.toByteArray());
  }

  @Seeds(3)
  @Tag("generated")
  void arbitraryBytesAreDecodedAsACellOrRejected(SeededRandom random) {
    byte[] valid = Cell.siblings(9, SiblingSet.EMPTY.with(1, 9, new byte[3])).toByteArray();
    for (int i = 0; i < 2_000; i++) {
      byte[] bytes = Arrays.copyOf(valid, 1 + random.nextInt(valid.length + 4));
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      try {
        assertThat(SiblingSet.of(Cell.checked(bytes, 0, bytes.length)).toString())
            .contains("up to");
      } catch (CodecException expected) {
        assertThat(expected).hasMessageMatching(".+");
      }
    }
  }
}
