package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.protocol.Fields;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.network.bytes.ByteOutput;
import java.util.Base64;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tokens and cursors may come back from a browser in any form. */
public class UntrustedInputTest {
  private static final int TOKEN_HEADER_BYTES = 17;
  private static LocalCluster cluster;
  private static SiblingBucket<String, String> carts;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.inMemory("ada", "bob", "cyd");
    cluster.startAll();
    carts = cluster.connect().siblingBucket("carts", String.class, String.class);
    carts.merge("eve", siblings -> "tea");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Returns a token for the same key with another version vector and a matching checksum. */
  public static String forge(Context genuine, byte[] siblingSet) {
    ByteOutput out = new ByteOutput(64);
    out.writeBytes(Base64.getUrlDecoder().decode(genuine.token()), 0, TOKEN_HEADER_BYTES);
    out.writeBytes(siblingSet, 0, siblingSet.length);
    out.writeInt((int) Murmur3.hash64(out.array(), 0, out.size()));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
  }

  private static Context forged(int actors, long counter) {
    byte[] set =
        Fields.encode(out -> {
          out.writeVarint(actors);
          for (int actor = 0; actor < actors; actor++) {
            out.writeLong(actor);
            out.writeVarint(counter);
          }
          out.writeVarint(0);
        });
    return Context.parse(forge(carts.get("eve").context(), set));
  }

  /** A counter just below the limit must not become the counter of all keys. */
  @Test
  void forgedContextHarmsOnlyItsKey() {
    assertThatThrownBy(() -> carts.put("eve", "nuts", forged(1, (1L << 61) - 1)))
        .isExactlyInstanceOf(KvException.class)
        .hasMessageContaining("read the key again");
    carts.put("eve", "nuts", forged(1, 1_000_000));

    for (int customer = 0; customer < 30; customer++) {
      carts.merge("customer " + customer, siblings -> "milk");
      assertThat(carts.get("customer " + customer).values()).containsExactly("milk");
    }
  }

  @Test
  void forgedContextCannotInflateACell() {
    assertThatThrownBy(() -> carts.put("eve", "nuts", forged(2_000, 1)))
        .hasMessageContaining("rejects the context");
    assertThatThrownBy(() -> carts.put("eve", "v".repeat(999_000), forged(9_000, 1)))
        .hasMessageContaining("exceed 1 MB together");
    assertThatIllegalArgumentException().isThrownBy(() -> forged(100_000, 1));
  }

  @Test
  void alteredCursorIsRejected() {
    assertThatIllegalArgumentException().isThrownBy(() -> carts.scan("0." + "A".repeat(2_000_000)));
    // A key belongs to one partition, so at most one of these cursors is genuine.
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Stream.of("0.AAAA", "1.AAAA").forEach(carts::scan));
  }
}
