package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.Fuzzing;
import io.ashlar.kv.Context;
import io.ashlar.kv.UntrustedInputTest;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No token stops a node or harms another key. */
@Tag("long")
@Tag("generated")
public class ContextTokenFuzzTest {
  private static final FuzzedCluster CLUSTER = new FuzzedCluster(script -> {});

  @AfterAll
  static void release() {
    CLUSTER.checkAndRelease();
  }

  @Seeds(1)
  void survivesMutatedInputs(SeededRandom random) {
    Fuzzing.mutate(
        ContextTokenFuzzTest::fuzzerTestOneInput, samples(), random, Tier.select(50, 500, 5_000));
  }

  @Test
  @Tag("soak")
  void survivesJazzerInputs() throws IOException, InterruptedException {
    Fuzzing.withJazzer(getClass(), samples());
  }

  private static List<byte[]> samples() {
    return LongStream.of(1, 1 << 24, (1L << 61) - 1, 1L << 62)
        .mapToObj(counter ->
            Fields.encode(SiblingSet.EMPTY.with(7, counter, new byte[1]).context()::write))
        .toList();
  }

  /** The input is the version vector of a token whose checksum is correct. */
  public static void fuzzerTestOneInput(byte[] input) {
    Scripts script = CLUSTER.next();
    Context genuine = script.call("n0", at -> at.all().getAsync("eve")).context();
    Context forged = Context.parse(UntrustedInputTest.forge(genuine, input));
    try {
      script.call("n0", at -> at.all().putAsync("eve", "nuts", forged));
    } catch (CompletionException e) {
      assertThat(e.getMessage()).containsAnyOf("rejects the context", "not the token");
    }

    String key = "customer " + (Arrays.hashCode(input) & 15);
    script.call(
        "n0",
        at ->
            at.all()
                .getAsync(key)
                .thenCompose(read -> at.all().putAsync(key, "tea", read.context())));
    assertThat(script.call("n1", at -> at.all().getAsync(key)).values()).containsExactly("tea");
  }
}
