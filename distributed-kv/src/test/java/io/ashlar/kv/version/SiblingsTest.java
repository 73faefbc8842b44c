package io.ashlar.kv.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.CodecException;
import org.junit.jupiter.api.Test;

class SiblingsTest {
  private final Siblings rules = new Siblings();
  private final byte[] one = SiblingSet.EMPTY.write(SiblingSet.EMPTY, 1, new byte[] {1}).encode();
  private final byte[] two = SiblingSet.EMPTY.write(SiblingSet.EMPTY, 2, new byte[] {2}).encode();

  @Test
  void mergedCellHasTheValuesOfBoth() {
    byte[] merged = rules.merge(one, two);

    assertThat(SiblingSet.decode(merged).values()).hasSize(2);
    assertThat(rules.merge(two, one)).isEqualTo(merged);
    assertThat(rules.digest(merged)).isNotEqualTo(rules.digest(one)).isNotZero();
  }

  @Test
  void cellThatAddsNothingLeavesTheStoredObject() {
    byte[] merged = rules.merge(one, two);

    assertThat(rules.merge(merged, two)).isSameAs(merged);
    assertThat(rules.merge(one, one.clone())).isSameAs(one);
    assertThat(rules.timestamp(one)).isZero();
  }

  @Test
  void malformedCellsAreRejected() {
    rules.check(one);
    assertThatThrownBy(() -> rules.check(new byte[] {3})).isInstanceOf(CodecException.class);
  }
}
