package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FrameDecoderTest {
  @Test
  void findsTheSameFramesHoweverTheStreamIsCut() throws ProtocolException {
    byte[][] bodies = {{1, 2, 3}, new byte[FrameDecoder.MAX_BODY_BYTES], {-1}, {}};
    ByteBuffer stream = ByteBuffer.allocate(2_000);
    Stream.of(bodies).forEach(body -> stream.putInt(body.length).put(body));
    int total = stream.position();

    for (int size = total; size >= 1; size--) {
      FrameDecoder decoder = new FrameDecoder();
      List<byte[]> found = new ArrayList<>();
      for (int start = 0; start < total; start += size) {
        found.addAll(
            decoder.receive(
                Arrays.copyOfRange(stream.array(), start, Math.min(start + size, total))));
      }
      assertThat(found.stream().map(body -> body.length))
          .as("The lengths of the bodies, when each read returns %d bytes", size)
          .containsExactly(3, FrameDecoder.MAX_BODY_BYTES, 1, 0);
      assertThat(found).containsExactly(bodies);
    }
  }

  @Test
  void rejectsABadLengthWithoutWaitingForTheBody() {
    for (int length : new int[] {FrameDecoder.MAX_BODY_BYTES + 1, -1, Integer.MAX_VALUE}) {
      byte[] header = ByteBuffer.allocate(4).putInt(length).array();

      assertThat(catchThrowable(() -> new FrameDecoder().receive(header)))
          .withFailMessage("The length %d must cause a ProtocolException.", length)
          .isInstanceOf(ProtocolException.class);
    }
  }

  @Test
  void rejectsABadLengthThatFollowsAFrameOrArrivesInPieces() throws ProtocolException {
    FrameDecoder decoder = new FrameDecoder();
    decoder.receive(new byte[] {0, 0, 0, 1, 7, 0, 0});

    assertThat(catchThrowable(() -> decoder.receive(new byte[] {4, 0})))
        .withFailMessage(
            "The second frame has the length 1,024, which must cause a ProtocolException.")
        .isInstanceOf(ProtocolException.class);
  }

  @Test
  void returnsAllFramesOfALargeRead() throws ProtocolException {
    ByteBuffer stream = ByteBuffer.allocate(500 * 204);
    while (stream.hasRemaining()) {
      stream.putInt(200).put(new byte[200]);
    }
    FrameDecoder decoder = new FrameDecoder();

    assertThat(decoder.receive(stream.array()).size()).as("One read has 500 frames").isEqualTo(500);
    assertThat(decoder.receive(new byte[0])).as("An empty read completes no frame").isEmpty();
  }
}
