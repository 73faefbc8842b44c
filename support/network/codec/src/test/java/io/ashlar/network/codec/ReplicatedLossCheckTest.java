package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.bytes.ByteInput;
import org.junit.jupiter.api.Test;

class ReplicatedLossCheckTest {
  enum Plan {
    @Default
    FREE,
    GOLD
  }

  @Removed("GOLD")
  enum LaterPlan {
    @Default
    FREE
  }

  record Pay(Plan plan, @Default long fee) {}

  @Removed("fee")
  record LaterPay(LaterPlan plan) {}

  private final Format<Pay> format = CompactCodec.ofDefaults().format(Pay.class);
  private final byte[] writer = format.descriptionWithDefaults();
  private final byte[] reader =
      CompactCodec.ofDefaults().format(LaterPay.class).descriptionWithDefaults();

  @Test
  void removedConstantMayBeOverwrittenButNotApplied() {
    Pay gold = new Pay(Plan.GOLD, 0);

    assertThat(LossCheck.of(format, writer, reader).lostPart(input(gold))).isNull();
    assertThat(LossCheck.ofReplicated(format, writer, reader).lostPart(input(gold)))
        .isEqualTo("plan.GOLD");
  }

  @Test
  void removedFieldIsSkipped() {
    Pay withFee = new Pay(Plan.FREE, 5);

    assertThat(LossCheck.ofReplicated(format, writer, reader).lostPart(input(withFee))).isNull();
  }

  private ByteInput input(Pay value) {
    byte[] bytes = format.encode(value);
    return new ByteInput(bytes, 0, bytes.length);
  }
}
