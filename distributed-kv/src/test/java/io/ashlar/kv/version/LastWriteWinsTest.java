package io.ashlar.kv.version;

import static io.ashlar.kv.version.LastWriteWins.NEVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.CodecException;
import org.junit.jupiter.api.Test;

class LastWriteWinsTest {
  private static final byte[] ONE = {1};
  private static final byte[] TWO = {2};

  private final LastWriteWins rules = new LastWriteWins();

  private void assertWins(byte[] winner, byte[] loser) {
    assertThat(rules.merge(loser, winner)).isSameAs(winner);
    assertThat(rules.merge(winner, loser)).isSameAs(winner);
    assertThat(rules.digest(winner)).isNotEqualTo(rules.digest(loser)).isNotZero();
  }

  @Test
  void laterTimestampWins() {
    assertWins(LastWriteWins.value(5, 1, ONE, NEVER), LastWriteWins.value(4, 2, TWO, NEVER));
    assertWins(LastWriteWins.value(5, 1, ONE, NEVER), LastWriteWins.tombstone(4, 2));
  }

  @Test
  void timestampsAndActorsHaveNoSign() {
    assertWins(LastWriteWins.value(-1, 1, ONE, NEVER), LastWriteWins.value(1, 1, TWO, NEVER));
    assertWins(LastWriteWins.value(5, -1, ONE, NEVER), LastWriteWins.value(5, 1, TWO, NEVER));
  }

  @Test
  void tombstoneWinsATieThenTheGreaterActor() {
    assertWins(LastWriteWins.tombstone(5, 1), LastWriteWins.value(5, 2, ONE, NEVER));
    assertWins(LastWriteWins.value(5, 2, ONE, NEVER), LastWriteWins.value(5, 1, TWO, NEVER));
  }

  @Test
  void equalVersionsAreOrderedByTheirBytes() {
    byte[] one = LastWriteWins.value(5, 1, ONE, NEVER);
    byte[] two = LastWriteWins.value(5, 1, TWO, NEVER);

    assertThat(rules.merge(one, two)).isSameAs(two);
    assertThat(rules.merge(two, one)).isSameAs(two);
    assertThat(rules.merge(two, two.clone())).isSameAs(two);
  }

  @Test
  void valueExpiresAtTheSameTimeOnAllReplicas() {
    byte[] cell = LastWriteWins.value(5, 1, ONE, 1_000);

    assertThat(LastWriteWins.valueOf(cell, 999)).isEqualTo(ONE);
    assertThat(LastWriteWins.valueOf(cell, 1_000)).isNull();
    assertWins(cell, LastWriteWins.value(4, 1, TWO, NEVER));
  }

  @Test
  void cellHoldsWhatWasWritten() {
    byte[] cell = LastWriteWins.value(5, 6, ONE, NEVER);

    assertThat(rules.timestamp(cell)).isEqualTo(5);
    assertThat(LastWriteWins.actorOf(cell)).isEqualTo(6);
    assertThat(LastWriteWins.valueOf(cell, 0)).isEqualTo(ONE);
    assertThat(LastWriteWins.valueOf(LastWriteWins.tombstone(5, 6), 0)).isNull();
  }

  @Test
  void malformedCellsAreRejected() {
    rules.check(LastWriteWins.tombstone(1, 1));
    assertThatThrownBy(() -> rules.check(new byte[0])).isInstanceOf(CodecException.class);
    assertThatThrownBy(() -> rules.check(new byte[16])).hasMessageContaining("16 bytes");
    byte[] unknownFlag = LastWriteWins.tombstone(1, 1);
    unknownFlag[0] = 4;
    assertThatThrownBy(() -> rules.check(unknownFlag)).isInstanceOf(CodecException.class);
    byte[] cutExpiry = new byte[20];
    cutExpiry[0] = 2;
    assertThatThrownBy(() -> rules.check(cutExpiry)).isInstanceOf(CodecException.class);
  }
}
