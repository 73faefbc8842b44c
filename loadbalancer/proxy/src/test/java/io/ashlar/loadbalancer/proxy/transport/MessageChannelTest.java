package io.ashlar.loadbalancer.proxy.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.NettyLeaks;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** How messages become buffers for the system. */
@ExtendWith(NettyLeaks.class)
class MessageChannelTest {
  private final LoopBuffers buffers = new LoopBuffers(new MemoryBudget(() -> 1 << 30).newShare());
  private final EmbeddedChannel socket = new EmbeddedChannel();
  private final MessageChannel channel = new MessageChannel(socket, buffers);

  @AfterEach
  void close() {
    channel.release();
    socket.finishAndReleaseAll();
  }

  private void writeBody(String text, boolean chunked) {
    ByteBuf input = Unpooled.copiedBuffer(text, ISO_8859_1);
    channel.writeBody(input, text.length(), chunked);
    input.release();
  }

  /** Returns the contents of all buffers that were sent. */
  private List<String> sent() {
    List<String> sent = new ArrayList<>();
    for (ByteBuf next = socket.readOutbound(); next != null; next = socket.readOutbound()) {
      sent.add(next.toString(ISO_8859_1));
      next.release();
    }
    return sent;
  }

  @Test
  void sendsAHeadAndASmallBodyTogether() {
    channel.write(channel.head().text("head "));
    writeBody("body", false);
    assertThat(sent()).isEmpty();

    channel.flush();

    assertThat(sent()).containsExactly("head body");
  }

  @Test
  void writesNumbersInDigits() {
    channel.write(channel.head().number(0).text(" ").number(200).text(" ").number(Long.MAX_VALUE));
    channel.flush();

    assertThat(sent()).containsExactly("0 200 9223372036854775807");
  }

  @Test
  void sendsSmallChunksTogether() {
    writeBody("0123456789abcdef", true);
    writeBody("x", true);
    channel.writeLastChunk(Headers.NONE);
    channel.flush();

    assertThat(sent()).containsExactly("10\r\n0123456789abcdef\r\n1\r\nx\r\n0\r\n\r\n");
  }

  @Test
  void sendsLargePartsInOrder() {
    String large = "x".repeat(5_000);
    channel.write(channel.head().text("head"));
    writeBody(large, true);
    channel.writeLastChunk(Headers.NONE);
    channel.flush();

    assertThat(sent()).containsExactly("head1388\r\n", large, "\r\n0\r\n\r\n");
  }

  @Test
  void sendsHeadsOfAnySize() {
    String large = "x".repeat(30_000);
    channel.write(channel.head().text("first"));
    channel.write(channel.head().text(large));
    channel.flush();

    assertThat(String.join("", sent())).isEqualTo("first" + large);
  }

  @Test
  void usesTheBufferOfTheLoopOnlyWhenItIsFree() {
    ByteBuf first = buffers.output(ByteBufAllocator.DEFAULT, 10);
    ByteBuf second = buffers.output(ByteBufAllocator.DEFAULT, 10);
    assertThat(second).isNotSameAs(first);

    first.release();
    ByteBuf third = buffers.output(ByteBufAllocator.DEFAULT, 10);

    assertThat(third).isSameAs(first);
    second.release();
    third.release();
  }

  @Test
  void copiesTheRestOfAnInputThatOthersUse() {
    ByteBuf input = Unpooled.copiedBuffer("a message and a half", ISO_8859_1);
    input.retain().skipBytes(10);

    ByteBuf rest = channel.rest(input);

    assertThat(input.refCnt()).isEqualTo(1);
    assertThat(rest.toString(ISO_8859_1)).isEqualTo("and a half");
    assertThat(channel.rest(rest)).isSameAs(rest);
    rest.release();
    input.release();
  }
}
