package io.ashlar.kv.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.ClockSkewException;
import io.ashlar.kv.KvException;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.UnknownWriteOutcomeException;
import io.ashlar.kv.protocol.Handshake;
import io.ashlar.kv.protocol.MessageFormat;
import io.ashlar.kv.protocol.Messages;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes between nodes. */
class WireTest {
  private final List<String> received = new ArrayList<>();
  private final Messages target =
      (Messages)
          Proxy.newProxyInstance(
              Messages.class.getClassLoader(),
              new Class<?>[] {Messages.class},
              (proxy, method, arguments) -> {
                received.add(method.getName() + Arrays.deepToString(arguments));
                return null;
              });

  private void read(ByteOutput out) {
    MessageFormat.read(new ByteInput(out.array(), 0, out.size()), 7, target);
  }

  @Test
  void failuresOfForwardedWritesKeepTheirTypeAndFigures() {
    List<ResilienceException> failures =
        List.of(
            new NotEnoughReplicasException(2, 1, "missing"),
            new UnknownWriteOutcomeException(1, 2, "uncertain"),
            new OverloadedException("ada", Duration.ofMillis(10), "busy"),
            new ClockSkewException("late"),
            new KvException("other"));
    for (ResilienceException failure : failures) {
      ByteOutput out = new ByteOutput(64);
      out.writeByte(MessageFormat.WRITTEN);
      out.writeVarint(300);
      MessageFormat.writeFailure(out, failure);
      read(out);
    }

    assertThat(received)
        .containsExactlyElementsOf(
            failures.stream().map(failure -> "written[7, 300, " + failure + "]").toList());
  }

  /** The example of the format's page. */
  @Test
  void messageHasTheDocumentedBytes() {
    ByteOutput out = new ByteOutput(16);
    out.writeByte(MessageFormat.FETCH);
    out.writeVarint(300);
    out.writeArray(new byte[] {0, 5, 1, 2, 3, 4, 'k'});
    out.writeLong(1);

    assertThat(out.toByteArray())
        .containsExactly(3, 0xAC, 2, 8, 0, 5, 1, 2, 3, 4, 'k', 0, 0, 0, 0, 0, 0, 0, 1);
    read(out);
    assertThat(received).containsExactly("fetch[7, 300, [0, 5, 1, 2, 3, 4, 107], 1]");
  }

  @Test
  void keysOfRequestsAreFoundBetweenResponses() {
    byte[] bytes = {
      MessageFormat.STORED,
      1,
      0,
      MessageFormat.STORE,
      2,
      2,
      'a',
      3,
      9,
      9,
      MessageFormat.FETCHED,
      3,
      1,
      0,
      MessageFormat.FETCHED,
      4,
      0,
      2,
      9,
      MessageFormat.FETCH,
      5,
      2,
      'b',
      0,
      0,
      0,
      0,
      0,
      0,
      0,
      1,
      MessageFormat.BEAT,
      0,
      1
    };
    ByteInput batch = new ByteInput(bytes, 0, bytes.length);
    List<byte[]> keys = new ArrayList<>();

    MessageFormat.peekKeys(batch, keys::add);
    MessageFormat.read(batch, 7, target);

    assertThat(keys).containsExactly(new byte[] {'a'}, new byte[] {'b'});
    assertThat(received).hasSize(6);
  }

  @Seeds(20)
  void anyBytesAreMessagesOrReported(SeededRandom random) {
    LoneNode lone = new LoneNode();
    for (int i = 0; i < 2_000; i++) {
      byte[] bytes = new byte[1 + random.nextInt(60)];
      random.nextBytes(bytes);
      bytes[0] = (byte) (1 + random.nextInt(14));
      try {
        ByteInput batch = new ByteInput(bytes, 0, bytes.length);
        MessageFormat.peekKeys(batch, lone.node.replica::expect);
        MessageFormat.read(batch, 0, target);
      } catch (CodecException expected) {
        assertThat(expected).hasMessageMatching("(?s).+");
      }
    }
  }

  @Test
  void handshakeArrivesAsItWasSentAndOtherVersionsAreRejectedByName() {
    Handshake handshake = new Handshake(1, 2, 3, "256 partitions");

    assertThat(Handshake.decode(handshake.encode())).isEqualTo(handshake);
    assertThatThrownBy(() -> Handshake.decode(new byte[] {9})).hasMessageContaining("version 9");
  }
}
