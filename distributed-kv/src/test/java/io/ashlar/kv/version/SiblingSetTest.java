package io.ashlar.kv.version;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class SiblingSetTest {
  private static final long A = 0xa;
  private static final long B = 0xb;
  private static final long X = 0xf;

  private static SiblingSet write(SiblingSet set, SiblingSet context, long actor, String value) {
    return set.write(context, actor, value.getBytes(UTF_8));
  }

  private static SiblingSet first(long actor, String value) {
    return write(SiblingSet.EMPTY, SiblingSet.EMPTY, actor, value);
  }

  /** The entries of a set with the number of values left, then the values, newest first. */
  private static String text(SiblingSet set) {
    return set + " " + set.values().stream().map(value -> new String(value, UTF_8)).toList();
  }

  /** The sequence by which the authors of dotted version vector sets test their own code. */
  @Test
  void writesWithContextsGiveTheSetsOfThePaper() {
    SiblingSet a0 = first(A, "v1");
    SiblingSet a1 = write(a0, a0.context(), A, "v2");
    SiblingSet a2 = write(a1, a1.context(), B, "v3");
    SiblingSet a3 = write(a1, a0.context(), B, "v4");
    SiblingSet a4 = write(a1, a0.context(), A, "v5");

    assertThat(text(a0)).isEqualTo("[(a,1,1)] [v1]");
    assertThat(text(a1)).isEqualTo("[(a,2,1)] [v2]");
    assertThat(text(a2)).isEqualTo("[(a,2,0),(b,1,1)] [v3]");
    assertThat(text(a3)).isEqualTo("[(a,2,1),(b,1,1)] [v2, v4]");
    assertThat(text(a4)).isEqualTo("[(a,3,2)] [v5, v2]");
  }

  @Test
  void writesOfOneNodeThatHaveNotReadEachOtherAreSiblings() {
    SiblingSet mary = first(A, "v1");
    SiblingSet blind = write(mary, SiblingSet.EMPTY, A, "v2");
    SiblingSet peter = write(blind, mary.context(), A, "v3");

    assertThat(text(blind)).isEqualTo("[(a,2,2)] [v2, v1]");
    assertThat(text(peter)).isEqualTo("[(a,3,2)] [v3, v2]");
  }

  @Test
  void contextRemovesWhatItsReaderHasSeen() {
    SiblingSet one = first(A, "v1");
    SiblingSet two = write(one, SiblingSet.EMPTY, A, "v2");

    assertThat(text(one.context().merge(two))).isEqualTo("[(a,2,1)] [v2]");
    assertThat(text(first(X, "gone").context().merge(one))).isEqualTo("[(a,1,1),(f,1,0)] [v1]");
  }

  /** Two clients who write in turn, each with the context from before the other's last write. */
  @Test
  void twoClientsNeverHaveMoreThanTwoSiblings() {
    SiblingSet set = SiblingSet.EMPTY;
    SiblingSet context = SiblingSet.EMPTY;
    for (int round = 0; round < 10_000; round++) {
      SiblingSet read = set.context();
      set = write(set, context, round % 3 == 0 ? A : B, "v" + round);
      context = read;
      assertThat(set.values().size()).isLessThanOrEqualTo(2);
    }
  }

  /** Replicas that write, read and exchange at random, beside a list of all values ever written. */
  @Seeds(50)
  void keepsExactlyTheValuesThatNoWriterHasRead(SeededRandom random) {
    List<SiblingSet> replicas =
        new ArrayList<>(List.of(first(0, "0"), first(1, "1"), first(2, "2")));
    List<String> overwritten = new ArrayList<>();
    int written = 3;
    for (int step = 0; step < 200; step++) {
      int to = random.nextInt(3);
      SiblingSet other = replicas.get(random.nextInt(3));
      if (random.nextBoolean()) {
        other.values().forEach(value -> overwritten.add(new String(value, UTF_8)));
        replicas.set(to, write(replicas.get(to), other.context(), to, "" + written++));
      } else {
        replicas.set(to, replicas.get(to).merge(other));
      }
    }
    SiblingSet one = replicas.get(0).merge(replicas.get(1)).merge(replicas.get(2));
    SiblingSet other = replicas.get(2).merge(replicas.get(0).merge(replicas.get(1)));

    assertThat(one.encode()).isEqualTo(other.encode()).isEqualTo(one.merge(other).encode());
    List<String> left = new ArrayList<>();
    for (int value = 0; value < written; value++) {
      if (!overwritten.contains("" + value)) {
        left.add("" + value);
      }
    }
    assertThat(one.values().stream().map(value -> new String(value, UTF_8)))
        .containsExactlyInAnyOrderElementsOf(left);
  }

  @Test
  void decodesWhatItEncodes() {
    SiblingSet set = write(first(A, "v1"), SiblingSet.EMPTY, -1, "v2");

    assertThat(text(SiblingSet.decode(set.encode()))).isEqualTo(text(set));
  }

  @Seeds(20)
  void corruptBytesAreReportedOrGiveAnotherSet(SeededRandom random) {
    byte[] cell = write(first(A, "value"), SiblingSet.EMPTY, B, "other").encode();
    for (int i = 0; i < 500; i++) {
      byte[] corrupt = Arrays.copyOf(cell, 1 + random.nextInt(cell.length + 2));
      corrupt[random.nextInt(corrupt.length)] = (byte) random.nextInt();
      try {
        SiblingSet decoded = SiblingSet.decode(corrupt);
        assertThat(SiblingSet.decode(decoded.encode()).encode()).isEqualTo(decoded.encode());
      } catch (CodecException expected) {
        assertThat(expected).hasMessageMatching(".+");
      }
    }
  }

  @Test
  void malformedSetsAreRejected() {
    assertThatThrownBy(() -> SiblingSet.decode(new byte[] {9})).hasMessageContaining("count=9");
    assertThatThrownBy(() -> SiblingSet.decode(new byte[] {0, 0}))
        .hasMessageContaining("1 bytes are left");
    byte[] valueWithoutNumber = {1, 0, 0, 0, 0, 0, 0, 0, 1, 0, 1, 1};
    assertThatThrownBy(() -> SiblingSet.decode(valueWithoutNumber)).hasMessageContaining("entry 0");
    byte[] nullValue = {1, 0, 0, 0, 0, 0, 0, 0, 1, 1, 1, 0};
    assertThatThrownBy(() -> SiblingSet.decode(nullValue)).hasMessageContaining("is null");
  }
}
