package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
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
    List<KvException> failures =
        List.of(
            new NotEnoughReplicasException(2, 1, "missing"),
            new WriteUncertainException(1, 2, "uncertain"),
            new OverloadedException(Duration.ofMillis(10), "busy"),
            new ClockSkewException("late"),
            new KvException("other"));
    for (KvException failure : failures) {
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
  void keysOfRequestsAreFoundBetweenAnswers() {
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
  void greetingIsReadWhenItIsComplete() throws IOException {
    Greeting greeting = new Greeting(Greeting.LINK, 1, 2, "ada", "localhost:7000");
    byte[] bytes = greeting.encode();

    for (int length = 0; length < bytes.length; length++) {
      ByteBuffer part = ByteBuffer.wrap(bytes, 0, length);
      assertThat(Greeting.read(part)).isNull();
      assertThat(part.position()).isZero();
    }
    assertThat(Greeting.read(ByteBuffer.wrap(bytes))).isEqualTo(greeting);
  }

  @Test
  void otherProtocolsAndVersionsAreRefusedByName() {
    byte[] bytes = new Greeting(Greeting.LINK, 1, 2, "ada", "x").encode();

    assertThatThrownBy(() -> Greeting.read(ByteBuffer.wrap("GET /".getBytes())))
        .hasMessageContaining("another protocol");
    bytes[4] = 9;
    assertThatThrownBy(() -> Greeting.read(ByteBuffer.wrap(bytes)))
        .hasMessageContaining("version 9");
    bytes[4] = 1;
    bytes[6] = 127;
    assertThatThrownBy(() -> Greeting.read(ByteBuffer.wrap(bytes)))
        .hasMessageContaining("allowed are 4096");
    bytes[6] = 0;
    bytes[7] = 3;
    assertThatThrownBy(() -> Greeting.read(ByteBuffer.wrap(bytes)))
        .hasMessageContaining("malformed");
  }
}
