package io.ashlar.rpc.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.random.Seeds;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/** Damaged messages crash nothing, hang nothing and fill no memory. */
@Tag("long")
@Tag("generated")
class FuzzTest {
  private static final int SESSIONS = Tier.select(500, 5_000, 20_000);

  @Seeds(1)
  void damagedMessagesAreRejectedInASmallHeap(long seed) {
    try (ChildJvm child =
        ChildJvm.builder(FuzzMain.class)
            .jvmArguments("-Xmx64m", "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError")
            // The quick run ends before the optimizing compiler pays off.
            .jvmArguments("-XX:TieredStopAtLevel=" + Tier.select(1, 4, 4))
            .arguments(Long.toString(seed), Integer.toString(SESSIONS))
            .timeLimit(Duration.ofMinutes(5))
            .start()) {
      int code = child.awaitExit();

      System.out.println(child.acknowledged());
      assertThat(code).isZero();
      assertThat(child.acknowledged().get(child.acknowledged().size() - 1)).contains("rejected");
    }
  }
}
